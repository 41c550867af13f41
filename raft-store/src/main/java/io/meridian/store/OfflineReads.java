// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.apply.GroupState;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.leader.Leadership;
import io.meridian.store.raft.ApplyProgress;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a replica that has not heard from a leader since it started serve reads from its disk; see ADR 0073.
 *
 * <p>It applies its log up to the persisted commit index, and estimates the group time from the node's agreed wall
 * clock. Its {@link Freshness} stays unknown, so it serves no bounded reads. {@link #tick} is for the store's timer
 * thread; the rest is thread-safe.
 */
final class OfflineReads {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineReads.class);

    /** This many election timeouts without a leader indicate an outage rather than an election. */
    private static final int ELECTIONS = 3;

    /** How long to wait for an elected leader that does not answer; it may be establishing the group time. */
    private static final long SILENT_LEADER_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long ESTIMATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StoreContext context;
    private final NodeClock nodeClock;
    private final ReplicaFolder folder;
    private final RaftMember raft;
    private final AppliedState state;
    private final ApplyProgress progress;
    private final Freshness freshness;
    private final GroupClock clock;
    /** The node's best knowledge of the agreed wall clock, from any of its groups. */
    private final LongSupplier wallMicros;

    private final long openedNanos;
    // These two are used by tick only.
    private long raftStartedNanos;
    private long estimatedNanos;
    // The group time of an entry applied here; everything committed before it is applied too.
    private volatile long completeMillis;
    private volatile boolean isActive;

    OfflineReads(
            StoreContext context,
            ReplicaFolder folder,
            RaftMember raft,
            AppliedState state,
            ApplyProgress progress,
            Freshness freshness,
            GroupClock clock,
            LongSupplier wallMicros) {
        this.wallMicros = wallMicros;
        this.context = context;
        this.folder = folder;
        this.raft = raft;
        this.state = state;
        this.progress = progress;
        this.freshness = freshness;
        this.clock = clock;
        this.nodeClock = context.clock();
        this.openedNanos = nodeClock.nanos();
        this.raftStartedNanos = openedNanos;
        this.estimatedNanos = openedNanos - ESTIMATE_NANOS;
    }

    /** Whether the state may be read although the replica has not caught up. */
    boolean isActive() {
        return isActive;
    }

    private boolean hasCaughtUp() {
        return freshness.isKnown() && clock.isSet();
    }

    /**
     * An upper bound on the state's age, provided that the wall clock is right; empty once the replica has caught up.
     */
    OptionalLong stalenessMillis() {
        return isActive && !hasCaughtUp()
                ? OptionalLong.of(Math.max(
                        clock.millis() - completeMillis,
                        TimeUnit.NANOSECONDS.toMillis(nodeClock.nanos() - openedNanos)))
                : OptionalLong.empty();
    }

    void tick(Leadership leadership) {
        long now = nodeClock.nanos();
        if (hasCaughtUp() || state.failure() != null) {
            return;
        }
        if (!raft.isStarted()) {
            raftStartedNanos = now;
        }
        if (isLearnerWithoutSpace() && belongsToEpoch()) {
            // It learns no commit index while it rejects the leader's probes, and needs its state to shed segments.
            raft.applyCommitted(folder.persistedCommitIndex());
        }
        if (now - estimatedNanos > ESTIMATE_NANOS && (isActive || hasReplayed(now, leadership))) {
            estimatedNanos = now;
            state.readSoon(GroupState::epochMillis, this::estimateTime);
        }
    }

    private boolean isLearnerWithoutSpace() {
        return raft.isStarted()
                && !raft.configuration().shouldVote()
                && raft.guard().lacksSpace();
    }

    /** During an outage, applies the log up to the persisted commit index; returns whether that has finished. */
    private boolean hasReplayed(long now, Leadership leadership) {
        if (!isOutage(now, leadership) || !belongsToEpoch()) {
            return false;
        }
        raft.applyCommitted(folder.persistedCommitIndex());
        return progress.appliedIndex() >= folder.persistedCommitIndex()
                && state.incarnation() != 0
                && !state.isLoading();
    }

    private boolean isOutage(long now, Leadership leadership) {
        long silentNanos = Math.min(now - raftStartedNanos, freshness.silenceNanos());
        long electionsNanos = TimeUnit.MILLISECONDS.toNanos(
                (long) ELECTIONS * context.tuning().electionTimeoutMillis());
        return silentNanos > electionsNanos
                && (silentNanos > SILENT_LEADER_NANOS || leadership.elected().isEmpty());
    }

    /** A log from before a failover may contain committed entries that the group has lost. */
    private boolean belongsToEpoch() {
        return folder.epoch() == raft.configuration().desired().epoch().getNumber();
    }

    private void estimateTime(long lastEntryMillis) {
        completeMillis = lastEntryMillis;
        clock.estimate(Math.max(lastEntryMillis * 1_000, wallMicros.getAsLong() + state.aheadMillis() * 1_000));
        if (!isActive) {
            isActive = true;
            LOG.warn(
                    "group {}: no leader answers, so this node serves reads from its disk, as of entry {}",
                    raft.configuration().desired().group(),
                    progress.appliedIndex());
        }
    }
}
