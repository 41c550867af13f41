// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.DestinationResponse;

/**
 * The bounds of workflows. They decide the outcome of writes, so changing one needs a feature level.
 *
 * <p>Limit (workflows): Data of a database's runs | Up to 1/{MemoryBudget.OVERDRAWN_DIVISOR} above its memory limit |
 * 429; see [workflows](../guides/workflows.md#memory)
 */
public final class WorkflowLimits {
    /** Limit (workflows): Run: steps | {STEPS_MAX} | 412 {@code maxWorkflowSteps}, which fails the run */
    public static final int STEPS_MAX = 1_000;

    /**
     * Limit (workflows): Run: payload and results, as base64 | {LIST_BYTES_MAX} | 412 {@code maxWorkflowRunSize}, which
     * fails the run; so does an event or a child's result that does not fit
     */
    public static final int LIST_BYTES_MAX = 32 << 20;

    /**
     * Limit (workflows): List of results in one delivery | {DELIVERED_BYTES_MAX}, if the SDK can fetch it and the body
     * is not redacted | The body is empty, and the SDK fetches the list
     *
     * <p>Serverless hosts limit the size of requests.
     */
    public static final int DELIVERED_BYTES_MAX = 3 << 20;

    /** Limit (workflows): Nested invocations | {INVOKE_DEPTH_MAX} | 412 {@code maxInvokeDepth} */
    public static final int INVOKE_DEPTH_MAX = 100;

    /**
     * Limit (workflows): Run: events kept for later waits | {KEPT_EVENTS_MAX}, and {@code queue.message-bytes} in
     * total | 429
     */
    public static final int KEPT_EVENTS_MAX = 100;

    /**
     * Limit (queue-steps): Waiters woken, or runs canceled, resumed or deleted, by one operation | {CHANGES_MAX}; fewer
     * after {SLICE_BYTES} of copied data | The request continues with another
     *
     * <p>Each takes about ten rows.
     */
    public static final int CHANGES_MAX = 100;

    /** Runs that have begun continue until the day's messages reach this multiple of the quota. */
    static final int DAILY_QUOTA_FACTOR = 2;

    /** How many rows one query visits. */
    static final int ROWS_MAX = 1_000;

    /** An operation stops adding to its result, or to the memory that it takes, after this many bytes. */
    static final int SLICE_BYTES = 1 << 20;

    /** The headroom that a run's data must leave, for the records of its attempts and of its failure. */
    private static final int MARGIN_BYTES = 16 << 10;

    private WorkflowLimits() {}

    /** A full database refuses only new runs. Those that have begun continue until it is far over its limit. */
    static void requireMemoryToContinue(QueueState queue) {
        if (queue.isOverdrawn()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /**
     * Refuses a write whose changes so far have left the database overdrawn or nearly so. An overdrawn database
     * delivers no run, so the data would hold up the run that brought it.
     */
    static void requireHeadroom(QueueState queue) {
        if (queue.headroomBytes() < MARGIN_BYTES) {
            throw noHeadroom();
        }
    }

    /** Whether a result may be stored. A small one always may, so that runs can end and free their memory. */
    static boolean hasRoomFor(QueueState queue, long resultBytes) {
        return resultBytes <= DestinationResponse.EXCERPT_BYTES || resultBytes + MARGIN_BYTES <= queue.headroomBytes();
    }

    static CommandException noHeadroom() {
        return new CommandException(
                FailureKind.OOM.failure("the workflow's data would put the database 25 % above its memory limit."));
    }
}
