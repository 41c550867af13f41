// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.Bytes;

/**
 * How a run has ended.
 *
 * @param entries how many entries its history had by then
 * @param result what the workflow's function returned
 */
public record Ending(Outcome outcome, long millis, int entries, Bytes result) {
    /** The names are those of QStash, without their prefix. */
    public enum Outcome {
        SUCCESS,
        FAILED,
        CANCELED
    }
}
