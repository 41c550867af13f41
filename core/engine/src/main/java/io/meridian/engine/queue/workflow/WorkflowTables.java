// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.History;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.StepRecord;
import io.meridian.engine.queue.workflow.model.Waiter;

/** The tables of workflows. "Run" and "history" stand for their numbers. */
final class WorkflowTables {
    /** One row, once a run has ended. */
    static final Table<Cleanup.RunLogTotals> LOG_TOTALS = Table.of(96, Cleanup.RunLogTotals.class);

    /** By run. */
    static final Table<Run> RUNS = Table.of(97, Run.class);

    /** Runs, by id and run. */
    static final Table<Long> RUN_IDS = Table.of(98, Long.class);

    /** The runs that have not ended, by run. */
    static final Table<Long> LIVE = Table.of(99, Long.class);

    /** By run, until its first delivery begins: the previous run with its id, or 0. */
    static final Table<Long> UNSENT = Table.of(100, Long.class);

    /** The numbers of unfinished messages other than failure callbacks, by run and message. */
    static final Table<Long> MESSAGES = Table.of(101, Long.class);

    /** By run. */
    static final Table<Ending> ENDINGS = Table.of(102, Ending.class);

    /** By run. */
    static final Table<Failure> FAILURES = Table.of(103, Failure.class);

    /** The runs in the dead-letter queue, by time and run. */
    static final Table<Long> DEAD = Table.of(104, Long.class);

    /** By history, which is the number of its first run. */
    static final Table<History> HISTORIES = Table.of(105, History.class);

    /** By history and index. */
    static final Table<Entry> ENTRIES = Table.of(106, Entry.class);

    /** By history and step id. */
    static final Table<StepRecord> STEPS = Table.of(107, StepRecord.class);

    /** By event id and the waiter's number. */
    static final Table<Waiter> WAITERS = Table.of(108, Waiter.class);

    /** By run, event id and the waiter's number. */
    static final Table<Waiter> RUN_WAITERS = Table.of(109, Waiter.class);

    /** The data of events that no step has waited for yet, by history, event id and a number that increases. */
    static final Table<Bytes> KEPT_EVENTS = Table.of(110, Bytes.class);

    /** By event id and history. */
    static final Table<Waits.Webhook> WEBHOOKS = Table.of(111, Waits.Webhook.class);

    /**
     * The ended runs whose messages and waiters are still to be removed, by the time until which that is postponed and
     * a number that increases.
     */
    static final Table<Cleanup.Closing> CLOSING = Table.of(112, Cleanup.Closing.class);

    /** The same runs, by run. */
    static final Table<Long> CLOSING_RUNS = Table.of(113, Long.class);

    /** The runs that are kept only for the log, by the time of their end and run. */
    static final Table<Cleanup.Retired> RETIRED = Table.of(114, Cleanup.Retired.class);

    /** The histories that no run uses and whose rows are being removed, by history. */
    static final Table<Long> UNUSED = Table.of(115, Long.class);

    /** The waiters whose deadlines passed while the queue was paused, by the waiter's number. */
    static final Table<Waiter> OVERDUE_WAITERS = Table.of(116, Waiter.class);

    /** Since when a live run has waited for memory, by run. */
    static final Table<Long> MEMORY_WAITS = Table.of(117, Long.class);

    /** The messages with responses to calls that a failed run has not turned into results, by history and step id. */
    static final Table<Calls.KeptResponse> KEPT_RESPONSES = Table.of(118, Calls.KeptResponse.class);

    private WorkflowTables() {}
}
