// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.Alarm;
import io.meridian.engine.queue.QueueAlarms;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.Task;
import io.meridian.engine.queue.workflow.model.Waiter;
import java.util.List;
import java.util.Optional;

/** Matches events with the steps that wait for them. An event and a timeout each remove the waiter, so one wins. */
final class Waits {
    /** Event ids of webhooks are random, so more than one row has the same only if a client repeats them on purpose. */
    private static final int WEBHOOKS_PER_EVENT_MAX = 16;

    /** Releases the overdue waiters, one each time it is due. No waiter has its number. */
    private static final Alarm RELEASE = Alarm.of(Alarm.Kind.WORKFLOW_WAIT, 0);

    /** How often a timeout that waits for memory is tried again. */
    private static final long POSTPONED_MILLIS = 10_000;

    private final QueueState queue;
    private final Tables tables;
    private final Runs runs;
    private final Entries entries;

    /** A webhook. Its URL names the run that created it, and stays valid for a run that resumes that one. */
    record Webhook(String runId, long history) {}

    Waits(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
        this.runs = new Runs(queue);
        this.entries = new Entries(queue);
    }

    /** Lets a step wait, or completes it at once with an event that was kept for its run. */
    void begin(Run run, Step step, String eventId, long deadlineMillis) {
        Task.Wait wait = new Task.Wait(eventId, deadlineMillis);
        entries.save(run, entries.step(run, step.id()).with(Task.ofWait(run, step, queue.nowMillis(), wait)));
        Optional<Tables.Row<Bytes>> kept =
                tables.first(WorkflowTables.KEPT_EVENTS, Key.of(run.history()).then(eventId));
        if (kept.isPresent()) {
            tables.remove(WorkflowTables.KEPT_EVENTS, kept.get().key());
            var _ = complete(run, step, eventId, Optional.of(kept.get().value()));
            return;
        }
        Waiter waiter = new Waiter(queue.nextNumber(), run.number(), step, wait);
        tables.put(WorkflowTables.WAITERS, Key.of(eventId).then(waiter.number()), waiter);
        tables.put(WorkflowTables.RUN_WAITERS, runKeyOf(waiter), waiter);
        queue.alarms().move(alarmOf(waiter), 0, deadlineMillis);
    }

    /**
     * Ends a wait with an event's data, or without any for a timeout.
     *
     * @return the entry with the result; empty if the run has ended for good
     */
    Optional<Entry> wake(Waiter waiter, Optional<Bytes> data) {
        remove(waiter);
        Run run = runs.get(waiter.run());
        return runs.isLive(run) || runs.isResumable(run)
                ? complete(run, waiter.step(), waiter.awaited().eventId(), data)
                : Optional.empty();
    }

    /** Older SDKs recognize the result of a wait by its event id. */
    private Optional<Entry> complete(Run run, Step step, String eventId, Optional<Bytes> data) {
        JsonWriter json = Entries.beginResult(step).field("waitEventId", eventId);
        data.ifPresent(bytes -> json.name("out").base64(bytes));
        return entries.complete(run, step, json.field("waitTimeout", data.isEmpty()));
    }

    /**
     * In a paused queue a wait stays open, or the restore of an old backup would time it out at once. It also does
     * while there is no memory for its timeout's message, which can be many times as large as the waiter.
     */
    void onDeadline(Alarm alarm) {
        if (alarm.equals(RELEASE)) {
            releaseOverdue();
        } else if (queue.totals().isPaused()) {
            tables.put(WorkflowTables.OVERDUE_WAITERS, Key.of(alarm.number()), waiterOf(alarm));
        } else {
            timeOutOrPostpone(waiterOf(alarm));
        }
    }

    private void timeOutOrPostpone(Waiter waiter) {
        Run run = runs.get(waiter.run());
        if (runs.isLive(run)
                && !tryReserveTimeout(run)
                && new MemoryWaits(queue).waitOrFail(run, waiter.step().id())) {
            tables.put(WorkflowTables.OVERDUE_WAITERS, Key.of(waiter.number()), waiter);
            queue.alarms()
                    .move(RELEASE, queue.nowMillis(), QueueAlarms.roundUp(queue.nowMillis() + 1, POSTPONED_MILLIS));
            return;
        }
        var _ = wake(waiter, Optional.empty());
    }

    private boolean tryReserveTimeout(Run run) {
        try {
            WorkflowLimits.requireMemoryToContinue(queue);
            entries.reserveMessage(run, 0);
            return true;
        } catch (CommandException _) {
            return false;
        }
    }

    /** Gives one overdue waiter its alarm back, and leaves the others to {@link #RELEASE}. */
    void releaseOverdue() {
        if (queue.totals().isPaused()) {
            return;
        }
        tables.first(WorkflowTables.OVERDUE_WAITERS, Key.ROOT).ifPresent(row -> {
            tables.remove(WorkflowTables.OVERDUE_WAITERS, row.key());
            queue.alarms().move(alarmOf(row.value()), 0, row.value().awaited().deadlineMillis());
            queue.alarms().move(RELEASE, 0, queue.nowMillis());
        });
    }

    private Waiter waiterOf(Alarm alarm) {
        return tables.get(WorkflowTables.WAITERS, Key.of(alarm.name()).then(alarm.number()));
    }

    /** Restarts a wait that began while the clock was ahead. */
    void correctDeadline(Alarm alarm, long alarmMillis) {
        if (alarm.equals(RELEASE)) {
            queue.alarms().move(RELEASE, alarmMillis, queue.nowMillis());
            return;
        }
        Waiter waiter = waiterOf(alarm);
        Run run = runs.get(waiter.run());
        long aheadMillis = entries.step(run, waiter.step().id())
                .pendingTaskOf(run)
                .map(task -> task.createdMillis() - queue.nowMillis())
                .orElse(0L);
        if (aheadMillis > 0 && runs.isLive(run)) {
            remove(waiter);
            begin(
                    run,
                    waiter.step(),
                    waiter.awaited().eventId(),
                    waiter.awaited().deadlineMillis() - aheadMillis);
        }
    }

    /** Lets a failed run's waits go on in the run that resumes it. */
    void takeOver(Run failed, Run run) {
        for (Waiter waiter : tables.rows(WorkflowTables.RUN_WAITERS, Key.of(failed.number()))
                .map(Tables.Row::value)
                .toList()) {
            remove(waiter);
            begin(
                    run,
                    waiter.step(),
                    waiter.awaited().eventId(),
                    waiter.awaited().deadlineMillis());
        }
    }

    void remove(Waiter waiter) {
        tables.remove(WorkflowTables.WAITERS, Key.of(waiter.awaited().eventId()).then(waiter.number()));
        tables.remove(WorkflowTables.RUN_WAITERS, runKeyOf(waiter));
        tables.remove(WorkflowTables.OVERDUE_WAITERS, Key.of(waiter.number()));
        queue.alarms().move(alarmOf(waiter), waiter.awaited().deadlineMillis(), 0);
    }

    Optional<Waiter> firstWaiterOf(Run run, String eventId) {
        return tables.first(WorkflowTables.RUN_WAITERS, Key.of(run.number()).then(eventId))
                .map(Tables.Row::value);
    }

    /** Keeps an event for the next step of a run that waits for it. */
    void keep(Run run, String eventId, Bytes data) {
        List<Bytes> kept = keptOf(run);
        long bytes = kept.stream().mapToLong(Bytes::length).sum() + data.length();
        if (kept.size() >= WorkflowLimits.KEPT_EVENTS_MAX
                || bytes > queue.limits().messageBytes()) {
            throw new CommandException(
                    FailureKind.BUSY.failure("the run already has the most events that it can keep for later waits"));
        }
        tables.put(
                WorkflowTables.KEPT_EVENTS, Key.of(run.history()).then(eventId).then(queue.nextNumber()), data);
    }

    List<Bytes> keptOf(Run run) {
        return tables.rows(WorkflowTables.KEPT_EVENTS, Key.of(run.history()))
                .map(Tables.Row::value)
                .toList();
    }

    void addWebhook(Run run, Step step, String eventId) {
        entries.save(run, entries.step(run, step.id()).withWebhook(eventId));
        tables.put(WorkflowTables.WEBHOOKS, Key.of(eventId).then(run.history()), new Webhook(run.id(), run.history()));
    }

    /** The live or resumable run that a webhook's URL leads to. */
    Optional<Run> runOfWebhook(String runId, String eventId) {
        return tables.descending(
                        WorkflowTables.WEBHOOKS,
                        Key.of(eventId),
                        Key.of(eventId).end())
                .limit(WEBHOOKS_PER_EVENT_MAX)
                .filter(row -> row.value().runId.equals(runId))
                .findFirst()
                .flatMap(row -> runs.findOpenOf(row.value().history));
    }

    private static Key runKeyOf(Waiter waiter) {
        return Key.of(waiter.run()).then(waiter.awaited().eventId()).then(waiter.number());
    }

    private static Alarm alarmOf(Waiter waiter) {
        return new Alarm(
                Alarm.Kind.WORKFLOW_WAIT, waiter.number(), waiter.awaited().eventId());
    }
}
