// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.kafka.leader.LeaderService;
import io.meridian.kafka.leader.Leadership;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** Runs a shard for each database whose consumer groups are in use and whose main group this node leads. */
public final class Shards implements LeaderService, AutoCloseable {
    public static final String SERVICE = "groups";

    /**
     * Platform threads, so that a long assignment is preempted and holds no carrier of the virtual threads. A database
     * uses one at a time.
     */
    private static final int THREADS_MAX = 16;

    private static final long THREAD_IDLE_SECONDS = 10;

    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("kafka-groups-", 0).factory());

    /** These two are guarded by the monitor. */
    private final Map<Integer, ShardLoop> loops = new HashMap<>();

    private boolean isClosed;

    public Shards() {
        workers.allowCoreThreadTimeOut(true);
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
            ShardLoop loop = new ShardLoop(leadership, workers);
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
        workers.shutdown();
    }
}
