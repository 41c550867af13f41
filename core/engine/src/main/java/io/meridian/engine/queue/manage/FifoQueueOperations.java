// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.manage;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.FifoQueues;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.QueueError;
import java.util.List;
import java.util.Optional;

/** The operations on FIFO queues. */
public final class FifoQueueOperations {
    private FifoQueueOperations() {}

    /** Creates or changes a queue. A setting that is not given stays as it is. */
    @Replay.As(Replay.REPLAYED)
    public record PutFifoQueue(String name, Optional<Integer> parallelism, Optional<Boolean> isPaused)
            implements QueueOperation.Write<FifoQueue> {
        @Override
        public FifoQueue run(QueueState queue) {
            FifoQueues fifos = queue.fifoQueues();
            if (fifos.find(name).isEmpty()) {
                queue.requireMemory();
            }
            QueueError.requireQuota(
                    "maxParallelism", parallelism.orElse(0), queue.limits().parallelism());
            FifoQueue fifo = fifos.findOrCreate(name);
            fifos.configure(fifo, parallelism.orElse(fifo.parallelism()), isPaused.orElse(fifo.isPaused()));
            return require(queue, name);
        }
    }

    /** Pauses or resumes a queue that exists. */
    @Replay.As(Replay.REPLAYED)
    public record SetFifoQueuePaused(String name, boolean isPaused) implements QueueOperation.Write<FifoQueue> {
        @Override
        public FifoQueue run(QueueState queue) {
            FifoQueue fifo = require(queue, name);
            queue.fifoQueues().configure(fifo, fifo.parallelism(), isPaused);
            return require(queue, name);
        }
    }

    /** Reads a queue. */
    public record ReadFifoQueue(String name) implements QueueOperation.Read<FifoQueue> {
        @Override
        public FifoQueue run(QueueState queue) {
            return require(queue, name);
        }
    }

    /** See {@link NamePage}. */
    public record FifoQueuePage(List<FifoQueue> queues, String next) {}

    /** Reads the queues whose names sort after the given one. */
    public record ListFifoQueues(String after) implements QueueOperation.Read<FifoQueuePage> {
        @Override
        public FifoQueuePage run(QueueState queue) {
            NamePage<FifoQueue> page = NamePage.of(
                    queue.tables()
                            .ascending(QueueTables.FIFO_QUEUES, Key.of(after).next(), Key.ROOT.end())
                            .map(Tables.Row::value),
                    FifoQueue::name,
                    fifo -> fifo.name().length());
            return new FifoQueuePage(page.items(), page.next());
        }
    }

    /** Removes a queue and cancels its messages; returns whether it existed. */
    @Replay.As(Replay.REPLAYED)
    public record DeleteFifoQueue(String name) implements QueueOperation.Removal<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            Optional<FifoQueue> fifo = queue.fifoQueues().find(name);
            fifo.ifPresent(queue.fifoQueues()::delete);
            return fifo.isPresent();
        }
    }

    private static FifoQueue require(QueueState queue, String name) {
        return queue.fifoQueues()
                .find(name)
                .orElseThrow(() -> QueueError.NOTFOUND.because("queue " + name + " not found"));
    }
}
