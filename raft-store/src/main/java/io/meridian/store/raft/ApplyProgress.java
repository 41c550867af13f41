// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.engine.entry.AppliedWaiters;
import io.meridian.store.state.AppliedState;
import io.meridian.time.NodeClock;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** One replica's applied index, and the waiters for later indexes. Thread-safe. */
public final class ApplyProgress {
    private final AppliedState state;
    private final NodeClock nodeClock;
    private final RaftMember raft;
    private final AppliedWaiters waiters;
    // JRaft's own applied index, which also counts entries without commands; refreshed periodically.
    private final AtomicLong raftAppliedIndex = new AtomicLong();

    /** @param waiters notified by the applier of each entry */
    public ApplyProgress(AppliedState state, RaftMember raft, AppliedWaiters waiters, NodeClock nodeClock) {
        this.state = state;
        this.raft = raft;
        this.waiters = waiters;
        this.nodeClock = nodeClock;
    }

    /** See {@code Replica.appliedIndex}. */
    public long appliedIndex() {
        return Math.max(state.appliedIndex(), raftAppliedIndex.get());
    }

    /** See {@code Replica.deliveredIndex}. */
    public long deliveredIndex() {
        return waiters.deliveredIndex(appliedIndex());
    }

    /** See {@code Replica.visibleIndex}. */
    public long visibleIndex() {
        return Math.max(state.visibleIndex(), raftAppliedIndex.get());
    }

    /** See {@code Replica.whenApplied}. */
    public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
        if (deliveredIndex() >= index) {
            action.accept(true);
            return () -> {};
        }
        Runnable forget = waiters.add(index, nodeClock.nanos(), timeoutMillis, action);
        // The index may have been applied since the comparison above.
        waiters.reached(appliedIndex());
        return forget;
    }

    /** Fails all waiters because the replica is closed. */
    public void close() {
        waiters.close();
    }

    /** Times out overdue waiters and refreshes JRaft's applied index. Call it on every tick. */
    public void tick() {
        waiters.failOverdue(nodeClock.nanos());
        refreshRaftIndex();
    }

    /** Accounts for JRaft's internal entries, which never reach the state. Store timer thread only. */
    public void refreshRaftIndex() {
        raftHasApplied(raft.appliedIndex());
        waiters.reached(appliedIndex());
    }

    /** Records an index that JRaft reports as applied, so that no later read shows a lower position. */
    public void raftHasApplied(long index) {
        // A failed or paused replica skips entries without applying them.
        if (state.failure() == null && !state.isPaused()) {
            raftAppliedIndex.accumulateAndGet(index, Math::max);
        }
    }
}
