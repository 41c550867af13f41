// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.DestinationResponse;
import java.util.List;
import java.util.stream.Stream;

/** A failed delivery, for the log of a run. */
public record FailedAttempt(long run, long millis, DestinationResponse response) {
    private static final int KEPT_MAX = 10;

    /** Appends this attempt to a list, which keeps the latest ones. */
    public List<FailedAttempt> after(List<FailedAttempt> earlier) {
        return Stream.concat(earlier.stream().skip(Math.max(0, earlier.size() + 1 - KEPT_MAX)), Stream.of(this))
                .toList();
    }
}
