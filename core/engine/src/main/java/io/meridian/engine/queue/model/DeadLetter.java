// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/** A message that has failed for good, with an excerpt of the last response. */
public record DeadLetter(long millis, long message, DestinationResponse response) {
    public String id() {
        return millis + "-" + message;
    }
}
