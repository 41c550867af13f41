// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.router.budget.SharedBudget;
import io.meridian.time.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The requests that wait for one shard. Thread-safe; one thread takes them. */
final class Inbox {
    /**
     * Limit (coordinator): Requests that wait for a database's coordinator | {BYTES_MAX}; one write in flight |
     * Repeated until the request timeout, then {@code COORDINATOR_NOT_AVAILABLE}
     */
    private static final long BYTES_MAX = 32 << 20;

    /** What a request counts as, besides its bytes. */
    private static final int REQUEST_BYTES = 256;

    /** A batch ends at this size, so that its write is small enough for a full disk. */
    private static final int BATCH_BYTES = 64 << 10;

    private final NodeClock clock;
    private final SharedBudget nodeBudget;
    private final int database;

    /** These three are guarded by the monitor. */
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private long bytes;
    private boolean isClosed;

    private record Waiting(Bytes request, long arrivedNanos, CompletableFuture<Bytes> response) {
        int bytes() {
            return REQUEST_BYTES + request.length();
        }
    }

    Inbox(SharedBudget nodeBudget, int database, NodeClock clock) {
        this.clock = clock;
        this.nodeBudget = nodeBudget;
        this.database = database;
    }

    synchronized CompletableFuture<Bytes> add(Bytes request) {
        Waiting added = new Waiting(request, clock.nanos(), new CompletableFuture<>());
        if (isClosed || bytes + added.bytes() > BYTES_MAX || !nodeBudget.hasRoom(database)) {
            return CompletableFuture.failedFuture(
                    Errors.NOT_COORDINATOR.exception("the group coordinator is " + (isClosed ? "reloading" : "busy")));
        }
        waiting.add(added);
        bytes += added.bytes();
        var _ = nodeBudget.acquire(database, added.bytes());
        notifyAll();
        return added.response;
    }

    /** Takes the next requests, waiting up to a timeout for the first. */
    List<ShardCall> take(long timeoutNanos) throws InterruptedException {
        await(timeoutNanos);
        List<ShardCall> batch = new ArrayList<>();
        for (long taken = 0;
                taken < BATCH_BYTES && (batch.isEmpty() || !batch.getLast().endsRound()); ) {
            Waiting next = poll();
            if (next == null) {
                break;
            }
            taken += next.bytes();
            try {
                batch.add(ShardCall.of(next.request, next.response));
            } catch (RuntimeException malformed) {
                next.response.completeExceptionally(Errors.INVALID_REQUEST.exception(malformed.getMessage()));
            }
        }
        return batch;
    }

    private synchronized void await(long timeoutNanos) throws InterruptedException {
        long deadlineNanos = clock.nanos() + timeoutNanos;
        for (long left = timeoutNanos;
                waiting.isEmpty() && !isClosed && left > 0;
                left = deadlineNanos - clock.nanos()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    private synchronized @Nullable Waiting poll() {
        Waiting next = waiting.poll();
        if (next != null) {
            bytes -= next.bytes();
            nodeBudget.release(database, next.bytes());
        }
        return next;
    }

    /** The time before which all requests that have arrived have also been taken. */
    synchronized long servedUntilNanos() {
        return waiting.isEmpty() ? clock.nanos() : waiting.element().arrivedNanos;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Refuses the waiting requests and all later ones, which their senders then repeat. */
    void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        for (Waiting next = poll(); next != null; next = poll()) {
            next.response.completeExceptionally(Errors.NOT_COORDINATOR.exception("the group coordinator is reloading"));
        }
    }
}
