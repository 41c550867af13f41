// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.Alarm;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.Retention;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.queue.workflow.model.Ending;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.History;
import io.meridian.engine.queue.workflow.model.Run;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Does the work that follows the end of runs, a bounded part at each alarm.
 *
 * <p>An ended run is <em>closed</em>: its waiting messages and its waiters are removed, and its invoker gets the
 * result. A resumable run keeps its waiters and calls, and is closed again when it leaves the dead-letter queue. Once a
 * run has no message and no dead letter it is <em>retired</em>, and counts towards the log's size. It is
 * <em>purged</em> when the log is too old or too large, and its history is purged with the last run that uses it.
 *
 * <p>Limit (workflows): Finished runs | The age and size of the message log, counted separately; none in a full
 * database | The oldest are removed
 *
 * <p>Limit (queue-steps): Messages, waiters and results that one operation removes after runs have ended | About
 * {WorkflowLimits.ROWS_MAX * 2} rows | The next one continues. No message of an ended run is sent meanwhile, except to
 * its failure callback
 */
final class Cleanup {
    private static final int ROWS_PER_RUN = 6;

    /** About how many rows it takes to cancel a message, or to close or purge a run. */
    private static final int CHANGE_ROWS = 8;

    /** How often a result that waits for memory is offered to its invoker again. */
    private static final long POSTPONED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private static final Alarm ALARM = Alarm.of(Alarm.Kind.WORKFLOW_EXPIRY, 0);

    private final QueueState queue;
    private final Tables tables;
    private final Runs runs;

    /** How many more rows this operation may change. */
    private long budget = 2L * WorkflowLimits.ROWS_MAX;

    /** The size of the retired runs, and the time of the alarm. */
    record RunLogTotals(long logBytes, long alarmMillis) {}

    /** @param lastMessage the run's messages up to this one have been canceled, or are being delivered */
    record Closing(long run, long lastMessage) {}

    record Retired(long run, long millis, long bytes) {}

    Cleanup(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
        this.runs = new Runs(queue);
    }

    /** Changes the size of the log, and makes sure that its totals exist. */
    static void count(Tables tables, long moreBytes) {
        RunLogTotals logTotals =
                tables.find(WorkflowTables.LOG_TOTALS, Key.ROOT).orElse(new RunLogTotals(0, 0));
        tables.put(
                WorkflowTables.LOG_TOTALS,
                Key.ROOT,
                new RunLogTotals(logTotals.logBytes + moreBytes, logTotals.alarmMillis));
    }

    /** Sets the alarm for the next work. Without ended runs that takes one lookup. */
    static void setAlarm(QueueState queue) {
        Tables tables = queue.tables();
        tables.find(WorkflowTables.LOG_TOTALS, Key.ROOT).ifPresent(logTotals -> {
            long dueMillis = Retention.alarmMillisOf(new Cleanup(queue).nextWorkMillis(logTotals));
            queue.alarms().move(ALARM, logTotals.alarmMillis, dueMillis);
            if (dueMillis == 0 && queue.totals().current().deadRuns() == 0) {
                tables.remove(WorkflowTables.LOG_TOTALS, Key.ROOT);
            } else if (dueMillis != logTotals.alarmMillis) {
                tables.put(WorkflowTables.LOG_TOTALS, Key.ROOT, new RunLogTotals(logTotals.logBytes, dueMillis));
            }
        });
    }

    private long nextWorkMillis(RunLogTotals logTotals) {
        if (isTooLarge(logTotals)
                || tables.first(WorkflowTables.UNUSED, Key.ROOT).isPresent()) {
            return Retention.AT_ONCE;
        }
        return Stream.of(
                        tables.first(WorkflowTables.CLOSING, Key.ROOT).map(this::dueMillisOf),
                        tables.first(WorkflowTables.DEAD, Key.ROOT)
                                .map(row ->
                                        queue.deadLetters().expiryOf(row.key().firstNumber())),
                        tables.first(WorkflowTables.RETIRED, Key.ROOT)
                                .map(row -> row.value().millis + queue.limits().logMillis()))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder())
                .orElse(Alarms.NEVER);
    }

    /** A time too far ahead comes from a clock that has been corrected since. */
    private long dueMillisOf(Tables.Row<Closing> closing) {
        long millis = closing.key().firstNumber();
        return millis <= queue.nowMillis() || millis > queue.nowMillis() + POSTPONED_MILLIS
                ? Retention.AT_ONCE
                : millis;
    }

    /** Has an ended run closed at the next alarm. */
    static void close(QueueState queue, long run) {
        closeAt(queue, 0, new Closing(run, 0));
        queue.tables().put(WorkflowTables.CLOSING_RUNS, Key.of(run), run);
        count(queue.tables(), 0);
    }

    /** Schedules the closing of an ended run; a time of 0 means at once. */
    private static void closeAt(QueueState queue, long millis, Closing closing) {
        queue.tables().put(WorkflowTables.CLOSING, Key.of(millis).then(queue.nextNumber()), closing);
    }

    private boolean isTooLarge(RunLogTotals logTotals) {
        return logTotals.logBytes > (queue.isFull() ? 0 : queue.limits().logBytes());
    }

    void onAlarm() {
        tables.put(WorkflowTables.LOG_TOTALS, Key.ROOT, new RunLogTotals(logTotals().logBytes, 0));
        QueueLimits limits = queue.limits();
        // Half of the budget is kept for removals, so that a steady stream of ending runs cannot starve them.
        budget -= WorkflowLimits.ROWS_MAX;
        withinBudget(WorkflowTables.CLOSING, Key.ROOT)
                .takeWhile(row -> dueMillisOf(row) <= queue.nowMillis())
                .forEach(this::close);
        budget = Math.max(0, budget) + WorkflowLimits.ROWS_MAX;
        withinBudget(WorkflowTables.UNUSED, Key.ROOT).forEach(row -> purgeHistory(row.value()));
        withinBudget(WorkflowTables.DEAD, Key.ROOT)
                .takeWhile(row -> queue.deadLetters().expiryOf(row.key().firstNumber()) <= queue.nowMillis())
                .forEach(row -> removeDead(tables.get(WorkflowTables.FAILURES, Key.of(row.value()))));
        withinBudget(WorkflowTables.RETIRED, Key.ROOT)
                .takeWhile(
                        row -> isTooLarge(logTotals()) || row.value().millis + limits.logMillis() <= queue.nowMillis())
                .forEach(this::purge);
    }

    private RunLogTotals logTotals() {
        return tables.get(WorkflowTables.LOG_TOTALS, Key.ROOT);
    }

    private <V> Stream<Tables.Row<V>> withinBudget(Table<V> table, Key prefix) {
        return tables.rows(table, prefix).takeWhile(_ -> budget > 0);
    }

    private void close(Tables.Row<Closing> closing) {
        Run run = runs.get(closing.value().run);
        Key key = Key.of(run.number());
        boolean isResumable = runs.isResumable(run);
        long lastMessage = cancelMessages(key, closing.value().lastMessage, isResumable);
        Waits waits = new Waits(queue);
        withinBudget(WorkflowTables.RUN_WAITERS, key)
                .takeWhile(_ -> !isResumable)
                .forEach(row -> {
                    waits.remove(row.value());
                    budget -= CHANGE_ROWS;
                });
        if (budget <= 0) {
            tables.put(WorkflowTables.CLOSING, closing.key(), new Closing(run.number(), lastMessage));
            return;
        }
        tables.remove(WorkflowTables.CLOSING, closing.key());
        if (run.invoker().isPresent()) {
            Ending ending = tables.get(WorkflowTables.ENDINGS, key);
            budget -= CHANGE_ROWS;
            budget -= (long) ending.result().length() * WorkflowLimits.ROWS_MAX / WorkflowLimits.SLICE_BYTES;
            if (!new Invocations(queue).tryReport(run, run.invoker().get(), ending)) {
                closeAt(queue, queue.nowMillis() + POSTPONED_MILLIS, new Closing(run.number(), lastMessage));
                return;
            }
        }
        tables.remove(WorkflowTables.CLOSING_RUNS, key);
        retireIfUnused(run);
        budget -= CHANGE_ROWS;
    }

    /**
     * Cancels the run's waiting messages and its calls. A request to the workflow that is in flight may finish: it has
     * often ended the run itself, and aborting the request would not stop the function. A resumable run's calls go
     * on, and it keeps their responses.
     */
    private long cancelMessages(Key run, long after, boolean isResumable) {
        long last = after;
        Iterator<Tables.Row<Long>> rows = tables.ascending(WorkflowTables.MESSAGES, run.then(after + 1), run.end())
                .iterator();
        while (budget > 0 && rows.hasNext()) {
            last = rows.next().value();
            StoredMessage stored = queue.messages().find(last).orElseThrow();
            boolean isCall = stored.spec().workflow().orElseThrow().role() == WorkflowLink.Role.CALL;
            if (isCall ? !isResumable : stored.progress().stage() != Progress.Stage.ACTIVE) {
                var _ = queue.messages().cancel(stored);
            }
            budget -= CHANGE_ROWS;
        }
        return last;
    }

    /** Takes a run out of the dead-letter queue. It stays in the log. */
    void removeDead(Failure failure) {
        new Failures(queue).removeDead(failure);
        Key key = Key.of(failure.run());
        boolean hasTasks = tables.first(WorkflowTables.RUN_WAITERS, key).isPresent()
                || (queue.isAtLevel4()
                        && tables.first(WorkflowTables.MESSAGES, key).isPresent());
        if (hasTasks && tables.find(WorkflowTables.CLOSING_RUNS, key).isEmpty()) {
            close(queue, failure.run());
        }
        retireIfUnused(runs.get(failure.run()));
        budget -= CHANGE_ROWS;
    }

    /** Retires an ended run if nothing needs it any more. Called whenever one of those needs ends. */
    void retireIfUnused(Run run) {
        Key key = Key.of(run.number());
        if (tables.find(WorkflowTables.CLOSING_RUNS, key).isPresent()
                || tables.first(WorkflowTables.MESSAGES, key).isPresent()
                || tables.find(WorkflowTables.FAILURES, key)
                        .filter(failure -> failure.isDeadLetter() || failure.isCallbackInProgress())
                        .isPresent()) {
            return;
        }
        long bytes = ROWS_PER_RUN * Retention.ROW_BYTES
                + tables.sizeOf(WorkflowTables.RUNS, key)
                + tables.sizeOf(WorkflowTables.ENDINGS, key)
                + tables.sizeOf(WorkflowTables.FAILURES, key)
                + historyBytesOf(run);
        long millis = tables.get(WorkflowTables.ENDINGS, key).millis();
        tables.put(WorkflowTables.RETIRED, Key.of(millis).then(run.number()), new Retired(run.number(), millis, bytes));
        count(tables, bytes);
    }

    /** A shared history is charged to its latest run. */
    private long historyBytesOf(Run run) {
        History history = tables.get(WorkflowTables.HISTORIES, Key.of(run.history()));
        if (history.run() != run.number()) {
            return 0;
        }
        Entry.Position end = runs.lastEntry(run).position();
        return end.listBytes()
                + 2 * Retention.ROW_BYTES * end.index()
                + history.stepBytes()
                + tables.rows(WorkflowTables.KEPT_RESPONSES, Key.of(run.history()))
                        .mapToLong(row -> Retention.ROW_BYTES
                                + row.value().report().body().length())
                        .sum()
                + new Waits(queue)
                        .keptOf(run).stream()
                                .mapToLong(data -> Retention.ROW_BYTES + data.length())
                                .sum();
    }

    private void purge(Tables.Row<Retired> retired) {
        Run run = runs.get(retired.value().run);
        Key key = Key.of(run.number());
        Stream.of(WorkflowTables.RUNS, WorkflowTables.UNSENT, WorkflowTables.ENDINGS, WorkflowTables.FAILURES)
                .forEach(table -> tables.remove(table, key));
        tables.remove(WorkflowTables.RUN_IDS, Key.of(run.id()).then(run.number()));
        tables.remove(WorkflowTables.RETIRED, retired.key());
        count(tables, -retired.value().bytes);
        budget -= CHANGE_ROWS;
        Key historyKey = Key.of(run.history());
        History history = tables.get(WorkflowTables.HISTORIES, historyKey);
        if (history.users() > 1) {
            tables.put(
                    WorkflowTables.HISTORIES,
                    historyKey,
                    new History(history.run(), history.users() - 1, history.stepBytes()));
        } else {
            tables.remove(WorkflowTables.HISTORIES, historyKey);
            tables.put(WorkflowTables.UNUSED, historyKey, run.history());
            purgeHistory(run.history());
        }
    }

    private void purgeHistory(long history) {
        Key key = Key.of(history);
        withinBudget(WorkflowTables.STEPS, key).forEach(row -> {
            if (!row.value().webhook().isEmpty()) {
                remove(WorkflowTables.WEBHOOKS, Key.of(row.value().webhook()).then(history));
            }
            remove(WorkflowTables.STEPS, row.key());
        });
        withinBudget(WorkflowTables.ENTRIES, key).forEach(row -> remove(WorkflowTables.ENTRIES, row.key()));
        withinBudget(WorkflowTables.KEPT_EVENTS, key).forEach(row -> remove(WorkflowTables.KEPT_EVENTS, row.key()));
        withinBudget(WorkflowTables.KEPT_RESPONSES, key)
                .forEach(row -> remove(WorkflowTables.KEPT_RESPONSES, row.key()));
        if (budget > 0) {
            remove(WorkflowTables.UNUSED, key);
        }
    }

    private void remove(Table<?> table, Key key) {
        tables.remove(table, key);
        budget--;
    }
}
