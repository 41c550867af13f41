// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

/** What a search goes through. */
public enum Listing {
    /** The messages that have not ended, in the order of their creation. */
    MESSAGES,
    /** In the order of their failure. */
    DEAD_LETTERS,
    EVENTS,
    /** Workflow runs, in the order of their start. */
    RUNS,
    /** In the order of their failure. */
    DEAD_RUNS
}
