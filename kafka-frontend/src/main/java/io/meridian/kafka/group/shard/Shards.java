// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.kafka.leader.LeaderService;
import io.meridian.kafka.leader.Leadership;
import io.meridian.router.budget.SharedBudget;
import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Runs a shard for each database whose consumer groups are in use and whose main group this node leads. */
public final class Shards implements LeaderService, AutoCloseable {
    /**
     * Limit (coordinator): Heap of all coordinators of a node, by an estimate | 1/{HEAP_DIVISOR} of the heap. A created
     * database may use more than 1/{SharedBudget.SHARES} of that while a quarter is free | New members and groups get
     * {@code COORDINATOR_NOT_AVAILABLE}. A coordinator that still grows is unloaded: once less than
     * 1/{ShardMemory.SHARES} of the budget is free if it is above its share, otherwise at twice the budget
     *
     * <p>Limit (coordinator): Requests that wait for all coordinators of a node | 1/{HEAP_DIVISOR * 2} of the heap,
     * shared likewise | Repeated until the request timeout
     */
    private static final int HEAP_DIVISOR = 16;

    public static final String SERVICE = "groups";

    private final ShardWorkers workers = new ShardWorkers();
    private final SharedBudget shardMemory;
    // Separate, so that large shards do not keep heartbeats out.
    private final SharedBudget inboxMemory;

    /** These two are guarded by the monitor. */
    private final Map<Integer, ShardLoop> loops = new HashMap<>();

    private boolean isClosed;

    public Shards(NodeBudget node) {
        long budgetBytes = node.heapBytes() / HEAP_DIVISOR;
        this.shardMemory = new SharedBudget(node, Use.CONSUMERS, budgetBytes);
        this.inboxMemory = new SharedBudget(node, Use.KAFKA_REQUESTS, budgetBytes / 2);
    }

    /** Loads the classes that shards need. Blocks. */
    public static void warmUp(NodeClock clock) {
        var _ = ShardWarmUp.run(clock);
    }

    @Override
    public CompletableFuture<Bytes> serve(Leadership leadership, Bytes request) {
        return loopOf(leadership)
                .map(loop -> loop.inbox().add(request))
                .orElseGet(
                        () -> CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception("the node is stopping")));
    }

    private synchronized Optional<ShardLoop> loopOf(Leadership leadership) {
        if (isClosed) {
            return Optional.empty();
        }
        return Optional.of(loops.computeIfAbsent(leadership.database(), database -> {
            ShardLoop loop = new ShardLoop(
                    leadership,
                    workers,
                    new Inbox(inboxMemory, database, leadership.clock()),
                    new ShardMemory(shardMemory, database));
            Thread.ofVirtual().name("kafka-groups").start(() -> {
                try {
                    loop.run();
                } finally {
                    remove(database);
                }
            });
            return loop;
        }));
    }

    private synchronized void remove(int database) {
        loops.remove(database);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        loops.values().forEach(loop -> loop.inbox().close());
        workers.close();
    }
}
