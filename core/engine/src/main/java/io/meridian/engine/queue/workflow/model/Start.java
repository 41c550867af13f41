// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.Publication;

/**
 * A request to start a run.
 *
 * @param publication the payload, and the options that the run keeps
 */
public record Start(String runId, Publication publication, boolean fetchesLazily, Handshake handshake) {
    /** A trigger that does not know the workflow's SDK can ask that SDK to repeat the start. */
    public enum Handshake {
        NONE,
        REQUESTED,
        ANSWERED
    }
}
