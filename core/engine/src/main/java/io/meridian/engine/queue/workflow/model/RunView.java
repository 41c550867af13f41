// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import java.util.Optional;

/**
 * A run with its current state.
 *
 * @param entries how many entries of its history belong to it
 */
public record RunView(Run run, int entries, Optional<Ending> ending, Optional<Failure> failure) {
    public static final String STARTED = "RUN_STARTED";

    /** The state as QStash names it. */
    public String state() {
        return ending.map(end -> "RUN_" + end.outcome()).orElse(STARTED);
    }
}
