// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.destination.ClusterPorts;
import io.meridian.queue.destination.Lookups;
import io.meridian.time.NodeClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the deliveries of all databases on a node over HTTP/1.1. Thread-safe.
 *
 * <p>Each database belongs to one event loop, which starts with its first delivery. The caller bounds the number of
 * requests in flight and the size of their bodies.
 */
public final class Sender implements AutoCloseable {
    private static final int LOOPS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);

    private final SendLoop.Shared shared;
    private final AtomicReferenceArray<@Nullable SendLoop> loops = new AtomicReferenceArray<>(LOOPS);
    // Guarded by the monitor.
    private boolean isClosed;

    public Sender(
            ClusterPorts cluster,
            LongSupplier wallMillis,
            SenderSettings settings,
            NodeBudget budget,
            NodeClock clock) {
        this.shared = new SendLoop.Shared(
                settings,
                cluster,
                wallMillis,
                new Lookups(settings.resolver(), settings.connectMillis()),
                new TlsClient(settings.authorities()),
                new ResponseBudget(settings.responseBytes(), budget),
                clock);
    }

    /** Starts one attempt, without blocking. After {@link #close}, the attempt is returned at once. */
    public PendingAttempt send(String database, Delivery delivery, SigningKeys keys, QueuePolicy policy) {
        int index = Math.floorMod(database.hashCode(), LOOPS);
        SendLoop loop = loops.get(index);
        if (loop == null) {
            loop = start(index);
        }
        if (loop == null) {
            return new Unsent(CompletableFuture.completedFuture(Attempt.returned(delivery.claim(), 0)));
        }
        Exchange exchange = new Exchange(loop, database, delivery, keys, policy);
        exchange.submit();
        return exchange;
    }

    private synchronized @Nullable SendLoop start(int index) {
        if (!isClosed && loops.get(index) == null) {
            loops.set(index, new SendLoop(shared));
        }
        return loops.get(index);
    }

    /** Aborts all attempts, and waits for the threads to end. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        for (int i = 0; i < LOOPS; i++) {
            SendLoop loop = loops.getAndSet(i, null);
            if (loop != null) {
                loop.close();
            }
        }
    }

    private record Unsent(CompletableFuture<Attempt> attempt) implements PendingAttempt {
        @Override
        public CompletableFuture<?> bodyDropped() {
            return attempt;
        }

        @Override
        public void release() {}

        @Override
        public void abort() {}

        @Override
        public void failUnlessWritten(String error) {}
    }
}
