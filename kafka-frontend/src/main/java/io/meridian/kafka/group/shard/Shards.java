// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.kafka.leader.LeaderService;
import io.meridian.kafka.leader.Leadership;
import io.meridian.router.budget.SharedBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Runs a shard for each database whose consumer groups are in use and whose main group this node leads. */
public final class Shards implements LeaderService, AutoCloseable {
    public static final String SERVICE = "groups";

    private final ShardWorkers workers = new ShardWorkers();
    private final SharedBudget shardMemory;
    // Separate, so that large shards do not keep heartbeats out.
    private final SharedBudget inboxMemory;

    /** These two are guarded by the monitor. */
    private final Map<Integer, ShardLoop> loops = new HashMap<>();

    private boolean isClosed;

    public Shards() {
        long budgetBytes = Runtime.getRuntime().maxMemory() / 16;
        this.shardMemory = new SharedBudget(budgetBytes);
        this.inboxMemory = new SharedBudget(budgetBytes / 2);
    }

    /** Loads the classes that shards need. Blocks. */
    public static void warmUp() {
        var _ = ShardWarmUp.run();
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
                    leadership, workers, new Inbox(inboxMemory, database), new ShardMemory(shardMemory, database));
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
