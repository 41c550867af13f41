// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Progress.Stage;
import io.meridian.engine.queue.model.WorkflowLink;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Moves messages from stage to stage. A method that takes a {@link StoredMessage} needs its current progress. */
public final class Messages {
    /** No retry is given a longer delay. */
    private static final long RETRY_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    private final QueueState queue;
    private final Tables tables;

    Messages(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    public Optional<StoredMessage> find(long number) {
        Key key = Key.of(number);
        return tables.find(QueueTables.PROGRESS, key)
                .map(progress -> new StoredMessage(tables.get(QueueTables.MESSAGES, key), progress));
    }

    public Optional<StoredMessage> find(String id) {
        return find(Message.numberOf(id)).filter(stored -> stored.message().id().equals(id));
    }

    StoredMessage get(long number) {
        return find(number).orElseThrow();
    }

    /** The message of a claim that is still in force. */
    Optional<StoredMessage> claimed(Claim claim) {
        return find(claim.message())
                .filter(stored -> stored.progress().stage() == Stage.ACTIVE
                        && stored.progress().claimToken() == claim.token());
    }

    /**
     * Stores a message for a URL, regardless of memory and of the quotas for messages.
     *
     * @param isDelayed see {@link Message#isDelayed}
     */
    public Message add(MessageSpec spec, long notBeforeMillis, boolean isDelayed) {
        return add(spec, notBeforeMillis, isDelayed, 0);
    }

    Message add(MessageSpec spec, long notBeforeMillis, boolean isDelayed, long parent) {
        long number = queue.nextNumber();
        Message message =
                new Message(number, queue.nonceOf(number), queue.nowMillis(), notBeforeMillis, parent, spec, isDelayed);
        tables.put(QueueTables.MESSAGES, Key.of(number), message);
        queue.totals().unfinished++;
        queue.totals().count(new DailyCounts(1, 0, 0, 0, 0, spec.body().length()));
        queue.lanes().declare(spec);
        StoredMessage stored =
                logged(new StoredMessage(message, Progress.initial(notBeforeMillis)), Event.State.CREATED);
        if (spec.queue().isEmpty()) {
            schedule(stored);
        } else {
            save(stored);
            queue.fifoQueues().append(message);
        }
        return message;
    }

    /** Gives an unfinished message of a workflow to another run. */
    public void relink(Message message, WorkflowLink link) {
        tables.put(
                QueueTables.MESSAGES,
                Key.of(message.number()),
                message.withSpec(message.spec().withWorkflow(link)));
    }

    void save(StoredMessage stored) {
        tables.put(QueueTables.PROGRESS, stored.key(), stored.progress());
    }

    /** Makes a message DELAYED if it is not due yet, and otherwise READY. It must not be in a backlog. */
    void schedule(StoredMessage given) {
        long dueMillis = correctedDueOf(given);
        StoredMessage stored = given.with(given.progress().withDue(dueMillis));
        if (dueMillis > queue.nowMillis()) {
            queue.alarms().move(alarmOf(stored), 0, dueMillis);
            save(stored.with(stored.progress().at(Stage.DELAYED)));
        } else {
            save(stored.with(stored.progress().ready(queue.lanes().append(stored.message()))));
        }
    }

    /** Restarts the wait of a delayed message if it began while the clock was ahead. */
    void correctWait(long number) {
        StoredMessage stored = get(number);
        if (correctedDueOf(stored) != stored.progress().dueMillis()) {
            queue.alarms().move(alarmOf(stored), stored.progress().dueMillis(), 0);
            schedule(stored);
        }
    }

    /** When a message is due, if a wait that seems to begin in the future begins now. An absolute time is unchanged. */
    private long correctedDueOf(StoredMessage stored) {
        Message message = stored.message();
        Progress progress = stored.progress();
        long dueMillis = progress.dueMillis();
        long nowMillis = queue.nowMillis();
        if (dueMillis <= nowMillis) {
            return dueMillis;
        }
        if (progress.retried() == 0 && dueMillis <= message.notBeforeMillis()) {
            long delayMillis = message.notBeforeMillis() - message.createdMillis();
            boolean restarts = message.createdMillis() > nowMillis && (message.isDelayed() || delayMillis <= 0);
            return restarts ? Math.min(dueMillis, nowMillis + delayMillis) : dueMillis;
        }
        // A retry's wait began with the last event, unless a full database has logged none.
        long beganMillis = tables.get(
                        QueueTables.EVENTS, Key.of(progress.history().lastEvent()))
                .millis();
        boolean restarts = beganMillis > nowMillis && beganMillis <= dueMillis;
        return nowMillis + Math.min(dueMillis - (restarts ? beganMillis : nowMillis), RETRY_MILLIS_MAX);
    }

    static Alarm alarmOf(StoredMessage stored) {
        return Alarm.of(Alarm.Kind.MESSAGE, stored.message().number());
    }

    /** Ends a message's delay; returns false if it is not waiting for one. */
    public boolean expedite(StoredMessage stored) {
        if (stored.progress().stage() != Stage.DELAYED) {
            return false;
        }
        queue.alarms().move(alarmOf(stored), stored.progress().dueMillis(), 0);
        schedule(stored.with(stored.progress().withDue(queue.nowMillis())));
        return true;
    }

    /**
     * Cancels a message; returns false if it has ended or been canceled before. An active one ends with its attempt,
     * which may still succeed.
     */
    public boolean cancel(StoredMessage stored) {
        Progress progress = stored.progress();
        if (progress.stage().isFinal() || progress.isCancelRequested()) {
            return false;
        }
        StoredMessage requested = logged(stored.with(progress.withCancelRequested()), Event.State.CANCEL_REQUESTED);
        switch (progress.stage()) {
            case ACTIVE -> {
                save(requested);
                return true;
            }
            case QUEUED -> queue.fifoQueues().skip(stored.message());
            case DELAYED -> queue.alarms().move(alarmOf(stored), progress.dueMillis(), 0);
            case READY -> queue.lanes().remove(stored);
            case DELIVERED, FAILED, CANCELED -> throw new IllegalStateException("the message has ended");
        }
        finish(requested, Stage.CANCELED, DestinationResponse.NONE);
        return true;
    }

    /** Ends a message that is not in a backlog and has no claim. */
    void finish(StoredMessage stored, Stage end, DestinationResponse last) {
        queue.totals().unfinished--;
        queue.totals()
                .count(new DailyCounts(
                        0,
                        0,
                        end == Stage.DELIVERED ? 1 : 0,
                        end == Stage.FAILED ? 1 : 0,
                        end == Stage.CANCELED ? 1 : 0,
                        0));
        Optional<DestinationResponse> status =
                end == Stage.DELIVERED ? Optional.of(last.withoutContent()) : Optional.empty();
        StoredMessage ended = logged(stored.with(stored.progress().at(end)), Event.State.valueOf(end.name()), status);
        save(ended);
        releaseIfFinished(ended);
        if (stored.message().parent() != 0) {
            StoredMessage parent = get(stored.message().parent());
            parent = parent.with(parent.progress().plusCallbacks(-1));
            save(parent);
            releaseIfFinished(parent);
        }
        for (QueueExtension extension : queue.extensions()) {
            extension.onFinished(queue, ended, last);
        }
    }

    /** Gives up a message's place in its FIFO queue once it and its callbacks have ended. */
    private void releaseIfFinished(StoredMessage stored) {
        if (stored.progress().stage().isFinal() && stored.progress().pendingCallbacks() == 0) {
            queue.fifoQueues().release(stored.message());
            queue.retention().retireIfUnused(stored, queue.nowMillis());
        }
    }

    StoredMessage logged(StoredMessage stored, Event.State state) {
        return logged(stored, state, Optional.empty());
    }

    /** Adds an event to the log. The caller saves the result. */
    StoredMessage logged(StoredMessage stored, Event.State state, Optional<DestinationResponse> response) {
        boolean isOfAttempt = state == Event.State.ACTIVE || state == Event.State.ERROR || state == Event.State.RETRY;
        if (isOfAttempt && queue.isFull()) {
            // Retries cannot be refused, and their events would grow a full database many times over.
            return stored;
        }
        Progress progress = stored.progress();
        if (state == Event.State.ACTIVE && endsWithTwoClaims(progress)) {
            // A message can be returned unsent any number of times, since that uses no retry.
            return stored;
        }
        long nextMillis = state == Event.State.CREATED || state == Event.State.RETRY ? progress.dueMillis() : 0;
        long number = queue.nextNumber();
        Key key = Key.of(number);
        tables.put(
                QueueTables.EVENTS,
                key,
                new Event(
                        stored.message().number(),
                        progress.history().lastEvent(),
                        queue.nowMillis(),
                        state,
                        nextMillis,
                        response));
        long bytes = progress.history().bytes() + Retention.ROW_BYTES + tables.sizeOf(QueueTables.EVENTS, key);
        return stored.with(progress.withHistory(new Progress.History(number, bytes)));
    }

    private boolean endsWithTwoClaims(Progress progress) {
        Event last = tables.get(QueueTables.EVENTS, Key.of(progress.history().lastEvent()));
        return last.state() == Event.State.ACTIVE
                && tables.get(QueueTables.EVENTS, Key.of(last.previous())).state() == Event.State.ACTIVE;
    }
}
