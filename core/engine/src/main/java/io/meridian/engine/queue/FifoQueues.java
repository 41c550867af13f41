// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Progress.Stage;
import io.meridian.engine.queue.model.QueueError;
import java.util.List;
import java.util.Optional;

/**
 * Admits the messages of each FIFO queue in order, as many at a time as its parallelism allows.
 *
 * <p>A message waits in its queue's backlog until it is admitted, and then keeps its place until it and its callbacks
 * have ended. If the queue is paused or its parallelism is lowered, the newest admitted messages return to the backlog,
 * each as soon as it has no request in flight.
 */
public final class FifoQueues {
    /**
     * Limit (queue-steps): Messages that deleting a FIFO queue cancels at once | Those that have had their turn, and
     * {CANCELS_MAX} more | The others are canceled in the background, {Sync.ALARMS_MAX} per operation
     */
    private static final int CANCELS_MAX = 100;

    private final QueueState queue;
    private final Tables tables;

    FifoQueues(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    public Optional<FifoQueue> find(String name) {
        return tables.find(QueueTables.FIFO_QUEUES, Key.of(name));
    }

    /** Returns a queue, which is created if it is missing. Throws if that would exceed the quota. */
    public FifoQueue findOrCreate(String name) {
        return find(name).orElseGet(() -> create(name, queue.nextNumber()));
    }

    private FifoQueue create(String name, long firstNumber) {
        QueueError.requireQuota(
                "maxQueues", tables.rows(QueueTables.FIFO_QUEUES, Key.ROOT).count() + 1, queue.fifoQueuesMax());
        FifoQueue fifo = new FifoQueue(name, firstNumber, queue.nowMillis(), queue.nowMillis(), 1, false, 0, 0);
        tables.put(QueueTables.FIFO_QUEUES, Key.of(name), fifo);
        return fifo;
    }

    /** Changes a queue's settings. They also apply to the messages that are waiting for a retry. */
    public void configure(FifoQueue before, int parallelism, boolean isPaused) {
        FifoQueue fifo = before.withSettings(parallelism, isPaused, queue.nowMillis());
        for (long number : admittedOf(fifo).reversed()) {
            fifo = withdrawIfSurplus(fifo, number);
        }
        admitAndSave(fifo);
    }

    /**
     * Removes a queue and cancels its messages. The name is free at once, although a large backlog is canceled in the
     * background.
     */
    public void delete(FifoQueue fifo) {
        tables.remove(QueueTables.FIFO_QUEUES, Key.of(fifo.name()));
        for (long number : admittedOf(fifo)) {
            tables.remove(QueueTables.FIFO_ADMITTED, Key.of(fifo.name()).then(number));
            queue.messages().cancel(queue.messages().get(number));
        }
        cancelBacklog(new Alarm(Alarm.Kind.FIFO_DELETION, queue.nextNumber(), fifo.name()), CANCELS_MAX);
    }

    /**
     * Cancels some messages in the backlog of a deleted queue, and sets the alarm again if more are left.
     *
     * @param deletion has the queue's name, and a number above those of all its messages
     */
    void cancelBacklog(Alarm deletion, int countMax) {
        Key name = Key.of(deletion.name());
        Key end = name.then(deletion.number());
        tables.ascending(QueueTables.FIFO_BACKLOG, name, end)
                .limit(countMax)
                .forEach(row -> queue.messages().cancel(queue.messages().get(row.value())));
        if (tables.ascending(QueueTables.FIFO_BACKLOG, name, end).findFirst().isPresent()) {
            queue.alarms().move(deletion, 0, queue.nowMillis());
        }
    }

    void append(Message message) {
        String name = message.spec().queue();
        FifoQueue fifo = find(name).orElseGet(() -> create(name, message.number()));
        tables.put(QueueTables.FIFO_BACKLOG, placeOf(message), message.number());
        admitAndSave(fifo.plus(1, 0));
    }

    /** Takes a message out of the backlog before its turn. It counts as lag until the caller releases it. */
    void skip(Message message) {
        tables.remove(QueueTables.FIFO_BACKLOG, placeOf(message));
    }

    /** Frees the place of a message that has ended, if it has a queue. */
    void release(Message message) {
        of(message).ifPresent(fifo -> {
            boolean wasAdmitted = tables.remove(QueueTables.FIFO_ADMITTED, placeOf(message));
            admitAndSave(fifo.plus(-1, wasAdmitted ? -1 : 0));
        });
    }

    /** Applies a pause or a lower parallelism to a message that was in flight when it was set. */
    void afterAttempt(Message message) {
        of(message).ifPresent(fifo -> {
            FifoQueue changed = withdrawIfSurplus(fifo, message.number());
            if (!changed.equals(fifo)) {
                admitAndSave(changed);
            }
        });
    }

    /** Returns a waiting message to the backlog if the queue has no room for it, or if an older one is back there. */
    private FifoQueue withdrawIfSurplus(FifoQueue fifo, long number) {
        StoredMessage stored = queue.messages().get(number);
        Progress progress = stored.progress();
        boolean isWaiting = progress.stage() == Stage.DELAYED || progress.stage() == Stage.READY;
        if (!isWaiting
                || (fifo.admitted() <= fifo.capacity() && number < headOf(fifo).orElse(Long.MAX_VALUE))) {
            return fifo;
        }
        if (progress.stage() == Stage.DELAYED) {
            queue.alarms().move(Messages.alarmOf(stored), progress.dueMillis(), 0);
        } else {
            queue.lanes().remove(stored);
        }
        queue.messages().save(stored.with(progress.at(Stage.QUEUED)));
        tables.remove(QueueTables.FIFO_ADMITTED, placeOf(stored.message()));
        tables.put(QueueTables.FIFO_BACKLOG, placeOf(stored.message()), number);
        return fifo.plus(0, -1);
    }

    private void admitAndSave(FifoQueue changed) {
        FifoQueue fifo = changed;
        while (fifo.admitted() < fifo.capacity()) {
            StoredMessage head = headOf(fifo).map(queue.messages()::get).orElse(null);
            if (head == null) {
                break;
            }
            Key place = placeOf(head.message());
            tables.remove(QueueTables.FIFO_BACKLOG, place);
            tables.put(QueueTables.FIFO_ADMITTED, place, head.message().number());
            queue.messages().schedule(head);
            fifo = fifo.plus(0, 1);
        }
        tables.put(QueueTables.FIFO_QUEUES, Key.of(fifo.name()), fifo);
    }

    private Optional<Long> headOf(FifoQueue fifo) {
        Key name = Key.of(fifo.name());
        return tables.ascending(QueueTables.FIFO_BACKLOG, name.then(fifo.firstNumber()), name.end())
                .findFirst()
                .map(Tables.Row::value);
    }

    private List<Long> admittedOf(FifoQueue fifo) {
        return tables.rows(QueueTables.FIFO_ADMITTED, Key.of(fifo.name()))
                .map(Tables.Row::value)
                .toList();
    }

    /** A message's queue, unless it has none or that has been deleted. */
    private Optional<FifoQueue> of(Message message) {
        String name = message.spec().queue();
        return name.isEmpty() ? Optional.empty() : find(name).filter(fifo -> fifo.firstNumber() <= message.number());
    }

    private static Key placeOf(Message message) {
        return Key.of(message.spec().queue()).then(message.number());
    }
}
