// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.DestinationResponse;

/** The bounds of workflows. They decide the outcome of writes, so changing one needs a feature level. */
public final class WorkflowLimits {
    public static final int STEPS_MAX = 1_000;

    /** Of a run's list of entries as JSON, in which the bodies are base64. */
    public static final int LIST_BYTES_MAX = 32 << 20;

    /** A longer list is fetched by an SDK that can do so, since serverless hosts limit the size of requests. */
    public static final int DELIVERED_BYTES_MAX = 3 << 20;

    public static final int INVOKE_DEPTH_MAX = 100;

    /** How many events a run keeps for later waits. Together they may be as large as one message. */
    public static final int KEPT_EVENTS_MAX = 100;

    /** How many waiters, runs or messages one operation changes. Each takes about ten rows. */
    public static final int CHANGES_MAX = 100;

    /** Runs that have begun continue until the day's messages reach this multiple of the quota. */
    static final int DAILY_QUOTA_FACTOR = 2;

    /** How many rows one query visits. */
    static final int ROWS_MAX = 1_000;

    /** An operation stops adding to its result, or to the memory that it takes, after this many bytes. */
    static final int SLICE_BYTES = 1 << 20;

    private WorkflowLimits() {}

    /** A full database refuses only new runs. Those that have begun continue until it is far over its limit. */
    static void requireMemoryToContinue(QueueState queue) {
        if (queue.isOverdrawn()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Whether a result may be stored. A small one always may, so that runs can end and free their memory. */
    static boolean hasRoomFor(QueueState queue, Bytes result) {
        return result.length() <= DestinationResponse.EXCERPT_BYTES || !queue.isOverdrawn();
    }
}
