// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * Marks a message as part of a workflow run, which then takes over its callbacks and its failure.
 *
 * @param run the run's number
 * @param entry the position in the run's list that the message belongs to
 */
public record WorkflowLink(long run, Role role, int entry) {
    /** What the message does for its run. */
    public enum Role {
        ENTRY,
        CALL,
        CALL_RESULT,
        FAILURE_CALLBACK
    }
}
