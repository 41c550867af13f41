// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.store.common.StoreTuning;
import io.meridian.store.disk.QuorumDiskSpace;
import io.meridian.store.expiry.ActiveExpiry;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.propose.Batcher;
import io.meridian.store.raft.EntryGuard;
import io.meridian.store.raft.Freshness;
import io.meridian.store.raft.RaftMember;
import io.meridian.store.raft.SnapshotSchedule;
import io.meridian.store.read.ReadIndexes;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.EffectListeners;
import io.meridian.store.time.GroupClock;
import io.meridian.time.NodeClock;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica's periodic work: deadlines and expiry on every tick of the store, and the work that blocks on the disk.
 */
final class ReplicaTicker {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaTicker.class);

    /** Smaller clock errors are not reported: on a busy machine the measurement itself may be off by this much. */
    private static final long CLOCK_ERROR_MILLIS = 1_000;

    private static final long COMMIT_INDEX_NANOS = 2_000_000_000;

    /** A shorter lack of space only delays entries. */
    private static final long CUT_OFF_NANOS = 10_000_000_000L;

    /** The longest tolerated lack of space while snapshots are being saved, which hold space until they finish. */
    private static final long SAVING_NANOS = 60_000_000_000L;

    private final String group;
    private final NodeClock nodeClock;
    private final StoreTuning tuning;
    private final ReplicaFolder folder;
    private final DiskSpace disk;
    private final QuorumDiskSpace space;
    private final Batcher batcher;
    private final AppliedState state;
    private final GroupClock clock;
    private final ActiveExpiry expiry;
    private final ReadIndexes readIndexes;
    private final Freshness freshness;
    private final RaftMember raft;
    private final SnapshotSchedule snapshots;
    private final EffectListeners listeners;
    // Used by diskTick only.
    private long commitIndexSavedNanos;
    // Used by tick only.
    private long seenIndex;
    private long appliedNanos;
    private boolean isClockWrong;
    private boolean lacksSpace;
    private long lackedNanos;
    // When there was last a reason to expect free space soon.
    private long spaceExpectedNanos;
    private volatile boolean isCutOff;

    ReplicaTicker(
            String group,
            StoreTuning tuning,
            ReplicaFolder folder,
            DiskSpace disk,
            QuorumDiskSpace space,
            Batcher batcher,
            AppliedState state,
            GroupClock clock,
            ReadIndexes readIndexes,
            Freshness freshness,
            RaftMember raft,
            SnapshotSchedule snapshots,
            EffectListeners listeners,
            NodeClock nodeClock) {
        this.group = group;
        this.tuning = tuning;
        this.folder = folder;
        this.disk = disk;
        this.space = space;
        this.batcher = batcher;
        this.state = state;
        this.clock = clock;
        this.expiry = new ActiveExpiry(batcher, state, clock);
        this.readIndexes = readIndexes;
        this.freshness = freshness;
        this.raft = raft;
        this.snapshots = snapshots;
        this.listeners = listeners;
        this.nodeClock = nodeClock;
        this.commitIndexSavedNanos = nodeClock.nanos();
        this.appliedNanos = nodeClock.nanos();
        this.spaceExpectedNanos = nodeClock.nanos();
    }

    /** Does one tick's work. It must be quick, because many replicas share the thread. */
    void tick() {
        batcher.timeOutOverdue();
        batcher.rejectWrites(space.shortage(), space.hasSpaceForRemovals());
        if (batcher.isLeading()) {
            expiry.expire();
            if (clock.aheadMillis() != state.aheadMillis()) {
                // Logs the new offset: the next leader reads it from the log, as do commands that return a key's expiry
                // time.
                batcher.add(ActiveExpiry.EXPIRE, null);
            }
            // An idle leader that nobody probes must still know that it leads.
            if (freshness.confirmationAgeNanos() > tuning.electionTimeoutMillis() * 450_000L) {
                readIndexes.confirm();
            }
        }
        checkClock();
        checkSpace();
    }

    /**
     * Whether entries were applied recently enough that a snapshot or a commit index write may be due. Call it on every
     * tick.
     */
    boolean hasAppliedRecently() {
        long nowNanos = nodeClock.nanos();
        if (state.appliedIndex() != seenIndex) {
            seenIndex = state.appliedIndex();
            appliedNanos = nowNanos;
        }
        return nowNanos - appliedNanos < 2 * COMMIT_INDEX_NANOS;
    }

    /** Starts a snapshot if one is due, and persists what the replica needs when it is reopened. Single-threaded. */
    void diskTick(long shrunkBytesMax) {
        snapshots.tick(batcher.isLeading(), shrunkBytesMax);
        try {
            folder.recordStarted();
            raft.persistLostTail();
            if (nodeClock.nanos() - commitIndexSavedNanos > COMMIT_INDEX_NANOS) {
                commitIndexSavedNanos = nodeClock.nanos();
                persistCommitIndex();
            }
        } catch (IOException failed) {
            LOG.warn("group {}: {} cannot be written: {}", group, folder.directory(), failed.toString());
        }
    }

    private void checkClock() {
        long aheadMillis = clock.wallAheadMillis();
        boolean isWrong = Math.abs(aheadMillis) > CLOCK_ERROR_MILLIS;
        if (isWrong && !isClockWrong) {
            LOG.warn(
                    "this node's clock is {} s {} the majority of group {}; key expiry is not "
                            + "affected; fix the clock",
                    Math.abs(aheadMillis) / 1e3,
                    aheadMillis > 0 ? "ahead of" : "behind",
                    group);
        } else if (isClockWrong && !isWrong) {
            LOG.info("this node's clock is right again, compared with group {}", group);
        }
        isClockWrong = isWrong;
    }

    private void checkSpace() {
        long nowNanos = nodeClock.nanos();
        if (raft.lacksSpace() != lacksSpace) {
            lacksSpace = !lacksSpace;
            lackedNanos = nowNanos;
            if (lacksSpace) {
                LOG.warn("group {}: this node {}", group, EntryGuard.LACKS_SPACE);
            } else if (state.failure() == null) {
                LOG.info("group {}: this node accepts entries again", group);
            }
        }
        if (!lacksSpace || disk.isSaving()) {
            spaceExpectedNanos = nowNanos;
        }
        boolean wasCutOff = isCutOff;
        boolean isTooLong = nowNanos - spaceExpectedNanos > CUT_OFF_NANOS || nowNanos - lackedNanos > SAVING_NANOS;
        isCutOff = lacksSpace && !batcher.isLeading() && (wasCutOff || isTooLong);
        if (isCutOff && !wasCutOff) {
            listeners.missed();
        }
    }

    /** Whether the replica has rejected entries for seconds because of low disk space. Any thread. */
    boolean isCutOff() {
        return isCutOff;
    }

    /**
     * Persists the commit index once more before the log closes: a restart without a leader serves the state up to it.
     */
    void close() {
        try {
            if (raft.isStarted() && !raft.isClosed() && state.failure() == null) {
                persistCommitIndex();
            }
        } catch (IOException failed) {
            LOG.warn("group {}: {} cannot be written: {}", group, folder.directory(), failed.toString());
        }
    }

    private synchronized void persistCommitIndex() throws IOException {
        // Includes Raft's internal entries, as the minimum indexes of sessions do.
        long applied = Math.max(state.appliedIndex(), state.failure() == null ? raft.appliedIndex() : 0);
        // The lower of the two: entries pushed as committed may be applied before they are synced here.
        folder.persistCommitIndex(Math.min(applied, raft.storage().syncedIndex(raft::termAt)), state.incarnation());
    }
}
