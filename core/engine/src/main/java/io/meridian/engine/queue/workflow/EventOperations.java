// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.Bytes;
import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.workflow.model.Entry;
import io.meridian.engine.queue.workflow.model.Run;
import io.meridian.engine.queue.workflow.model.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The operations that send events to waiting steps. */
public final class EventOperations {
    private EventOperations() {}

    /**
     * A run that waits for an event, or has received it.
     *
     * @param deadlineMillis 0 if the event was kept for a later wait
     * @param messageId of the delivery with the event's data
     */
    public record Recipient(String runId, long createdMillis, String url, long deadlineMillis, String messageId) {
        static Recipient of(Run run, long deadlineMillis, Optional<Entry> result) {
            return new Recipient(
                    run.id(),
                    run.createdMillis(),
                    run.url(),
                    deadlineMillis,
                    result.map(Entry::messageId).orElse(""));
        }
    }

    /**
     * One slice of a notification.
     *
     * @param untilNumber what to pass on to the next slice; 0 if this was the last
     */
    public record Notified(List<Recipient> recipients, long untilNumber) {}

    /**
     * Wakes a slice of an event's waiters, oldest first.
     *
     * @param untilNumber 0 in the first slice; it keeps a run that waits again from receiving the event twice
     */
    @Replay.As(Replay.REPLAYED)
    public record NotifyWaiters(String eventId, Bytes data, long untilNumber)
            implements QueueOperation.Write<Notified> {
        @Override
        public Notified run(QueueState queue) {
            requireRoom(queue, data);
            long until = untilNumber == 0 ? queue.nextNumber() : untilNumber;
            int count = Math.clamp(WorkflowLimits.SLICE_BYTES / (data.length() + 1), 1, WorkflowLimits.CHANGES_MAX);
            List<Waiter> waiters = queue.tables()
                    .ascending(
                            WorkflowTables.WAITERS,
                            Key.of(eventId),
                            Key.of(eventId).then(until))
                    .limit(count + 1L)
                    .map(Tables.Row::value)
                    .toList();
            List<Recipient> recipients = new ArrayList<>();
            for (Waiter waiter : waiters.subList(0, Math.min(count, waiters.size()))) {
                Optional<Entry> result = new Waits(queue).wake(waiter, Optional.of(data));
                if (result.isPresent()) {
                    Run run = new Runs(queue).get(waiter.run());
                    // The log entry accounts for the first copy of the data.
                    new Entries(queue).reserveMessage(run, recipients.isEmpty() ? 0 : data.length());
                    WorkflowLimits.requireHeadroom(queue);
                    recipients.add(Recipient.of(run, waiter.awaited().deadlineMillis(), result));
                }
            }
            return new Notified(recipients, waiters.size() > count ? until : 0);
        }
    }

    /** Gives an event to one wait of a run, now or later. The result is empty if the run has ended for good. */
    @Replay.As(Replay.REPLAYED)
    public record NotifyRun(String runId, String eventId, Bytes data)
            implements QueueOperation.Write<Optional<Recipient>> {
        @Override
        public Optional<Recipient> run(QueueState queue) {
            Runs runs = new Runs(queue);
            Run run = runs.latest(runId).orElseThrow(() -> RunOperations.notFound(runId));
            return runs.findOpenFor(run).map(open -> send(queue, open, eventId, data));
        }
    }

    /** Whether a webhook leads to a run. It lets a request without a token be refused before anything is logged. */
    public record HasWebhook(String runId, String eventId) implements QueueOperation.Read<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            return new Waits(queue).runOfWebhook(runId, eventId).isPresent();
        }
    }

    /** Like {@link NotifyRun}, but only for a webhook of such a run; returns whether there is one. */
    @Replay.As(Replay.REPLAYED)
    public record CallWebhook(String runId, String eventId, Bytes request) implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            return new Waits(queue)
                    .runOfWebhook(runId, eventId)
                    .map(run -> send(queue, run, eventId, request))
                    .isPresent();
        }
    }

    /** The oldest waiters of an event. */
    public record ListWaiters(String eventId) implements QueueOperation.Read<List<Recipient>> {
        @Override
        public List<Recipient> run(QueueState queue) {
            Runs runs = new Runs(queue);
            return queue.tables()
                    .rows(WorkflowTables.WAITERS, Key.of(eventId))
                    .limit(WorkflowLimits.ROWS_MAX)
                    .map(Tables.Row::value)
                    .flatMap(waiter -> runs
                            .find(waiter.run())
                            .filter(runs::isLive)
                            .map(run -> Recipient.of(run, waiter.awaited().deadlineMillis(), Optional.empty()))
                            .stream())
                    .toList();
        }
    }

    private static Recipient send(QueueState queue, Run run, String eventId, Bytes data) {
        requireRoom(queue, data);
        Waits waits = new Waits(queue);
        Optional<Waiter> waiter = waits.firstWaiterOf(run, eventId);
        if (waiter.isEmpty()) {
            waits.keep(run, eventId, data);
        }
        Optional<Entry> result = waiter.flatMap(found -> waits.wake(found, Optional.of(data)));
        WorkflowLimits.requireHeadroom(queue);
        return Recipient.of(
                run, waiter.map(found -> found.awaited().deadlineMillis()).orElse(0L), result);
    }

    private static void requireRoom(QueueState queue, Bytes data) {
        WorkflowLimits.requireMemoryToContinue(queue);
        QueueError.requireQuota("maxMessageSize", data.length(), queue.limits().messageBytes());
    }
}
