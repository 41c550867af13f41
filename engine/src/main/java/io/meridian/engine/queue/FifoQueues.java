// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Progress;
import java.util.Optional;

/** Admits the messages of each FIFO queue in order, as many at a time as its parallelism allows. */
public final class FifoQueues {
    private final QueueState queue;
    private final Tables tables;

    FifoQueues(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    public Optional<FifoQueue> find(String name) {
        return tables.find(QueueTables.FIFO_QUEUES, Key.of(name));
    }

    /** A queue, or else a new one for the caller to save. Throws if that would exceed the quota. */
    public FifoQueue findOrNew(String name) {
        return find(name).orElseGet(() -> {
            Publisher.requireAtMost(
                    "maxQueues",
                    tables.rows(QueueTables.FIFO_QUEUES, Key.ROOT).count() + 1,
                    queue.limits().queues());
            return new FifoQueue(name, queue.nowMillis(), queue.nowMillis(), 1, false, 0, 0);
        });
    }

    /** Stores a queue, and admits the messages that it has room for. */
    public void save(FifoQueue changed) {
        FifoQueue fifo = changed;
        Key name = Key.of(fifo.name());
        while (!fifo.isPaused() && fifo.admitted() < Math.min(fifo.lag(), fifo.parallelism())) {
            Tables.Row<Long> head = tables.first(QueueTables.FIFO_LINES, name).orElseThrow();
            tables.remove(QueueTables.FIFO_LINES, head.key());
            queue.messages().schedule(queue.messages().get(head.value()));
            fifo = fifo.plus(0, 1);
        }
        tables.put(QueueTables.FIFO_QUEUES, name, fifo);
    }

    void append(Message message) {
        FifoQueue fifo = findOrNew(message.spec().queue());
        tables.put(QueueTables.FIFO_LINES, placeOf(message), message.number());
        save(fifo.plus(1, 0));
    }

    /** Takes a message out of the line before its turn. It counts as admitted until the caller releases it. */
    void skip(Message message) {
        tables.remove(QueueTables.FIFO_LINES, placeOf(message));
        tables.put(
                QueueTables.FIFO_QUEUES,
                Key.of(message.spec().queue()),
                of(message).plus(0, 1));
    }

    /** Frees the place of an admitted message, if it has a queue. */
    void release(Message message) {
        if (!message.spec().queue().isEmpty()) {
            save(of(message).plus(-1, -1));
        }
    }

    /** Whether an admitted message must not be sent, because its queue is paused. */
    boolean mustHoldBack(StoredMessage stored) {
        return !stored.spec().queue().isEmpty() && of(stored.message()).isPaused();
    }

    /** Returns an admitted message to its old place in the line. */
    void putBack(StoredMessage stored) {
        queue.messages().save(stored.with(stored.progress().at(Progress.Stage.QUEUED)));
        tables.put(
                QueueTables.FIFO_LINES,
                placeOf(stored.message()),
                stored.message().number());
        save(of(stored.message()).plus(0, -1));
    }

    /** A queue cannot be deleted while it has a lag. */
    private FifoQueue of(Message message) {
        return tables.get(QueueTables.FIFO_QUEUES, Key.of(message.spec().queue()));
    }

    private static Key placeOf(Message message) {
        return Key.of(message.spec().queue()).then(message.number());
    }
}
