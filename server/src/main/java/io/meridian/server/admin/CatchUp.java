// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.admin;

import io.meridian.engine.entry.GroupView;
import io.meridian.store.Replica;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits until this node's replicas, or their upstreams, have applied everything committed before the request. */
public record CatchUp(Collection<? extends GroupView> replicas, ScheduledExecutorService timer, NodeClock clock) {
    private static final long POLL_MILLIS = 10;

    /**
     * Completes when all replicas have caught up. Fails with a TimeoutException that names a lagging group, or
     * immediately with an IllegalStateException if a replica has stopped.
     */
    public CompletionStage<Void> within(Duration timeout) {
        List<Pending> pending = new ArrayList<>();
        long asked = clock.nanos();
        for (var replica : replicas) {
            pending.add(new Pending(
                    replica, replica instanceof Replica own ? own.status().committedIndex() : 0, asked, clock));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        ScheduledFuture<?> looking = timer.scheduleWithFixedDelay(
                () -> poll(pending, asked + timeout.toNanos(), done), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        var _ = done.whenComplete((_, _) -> looking.cancel(false));
        return done;
    }

    private void poll(List<Pending> pending, long deadlineNanos, CompletableFuture<Void> done) {
        pending.removeIf(Pending::hasCaughtUp);
        var stopped = pending.stream()
                .map(Pending::replica)
                .filter(replica ->
                        replica instanceof Replica own && own.status().problem().isPresent())
                .findFirst();
        if (pending.isEmpty()) {
            done.complete(null);
        } else if (stopped.isPresent()) {
            done.completeExceptionally(new IllegalStateException(
                    "the replica of group " + stopped.get().group() + " has stopped"));
        } else if (clock.nanos() - deadlineNanos >= 0) {
            done.completeExceptionally(
                    new TimeoutException("group " + pending.getFirst().replica().group() + " is behind its leader"));
        }
    }

    /** A replica that has not caught up yet. */
    private record Pending(GroupView replica, long committedIndex, long askedNanos, NodeClock clock) {
        /**
         * Whether the replica has applied everything committed before the request. A leader has if a majority has just
         * confirmed it; any other replica has once its state is newer than the request.
         */
        boolean hasCaughtUp() {
            // Read before the status, so that the time between the two cannot make the replica look fresher.
            long sinceAskedMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - askedNanos);
            if (!(replica instanceof Replica own)) {
                return replica.stalenessMillis() < sinceAskedMillis;
            }
            ReplicaStatus now = own.status();
            long staleness = now.stalenessMillis().orElse(Long.MAX_VALUE);
            return now.isServing()
                    && now.appliedIndex() >= committedIndex
                    && ((now.isLeader() && staleness == 0) || staleness < sinceAskedMillis);
        }
    }
}
