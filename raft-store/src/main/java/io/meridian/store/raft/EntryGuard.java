// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.meridian.store.disk.SegmentReserve;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.state.AppliedState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Screens the leader's entries before Raft sees them: rejects those that do not fit on the disk, and those that
 * contradict what this replica has applied. Thread-safe.
 */
public final class EntryGuard {
    /** Describes a node whose replica {@link #lacksSpace}. */
    public static final String LACKS_SPACE = "accepts no entries: too little space is left on its disk";

    private final RaftMember raft;
    private final ReplicaFolder folder;
    private final DiskSpace disk;

    private final SegmentReserve reserve;
    private final Applier applier;
    private final AppliedState state;
    private final Freshness freshness;
    private final long electionTimeoutNanos;
    // The size of the entries rejected last; 0 once later ones were accepted.
    private volatile long refusedBytes;
    // For entries accepted from a new leader on a nearly full disk: their last index, and the bytes up to it that may
    // not be on disk yet.
    private long newLeaderIndex;
    private long newLeaderBytes;

    EntryGuard(
            RaftMember raft,
            ReplicaFolder folder,
            DiskSpace disk,
            Applier applier,
            AppliedState state,
            Freshness freshness,
            int electionTimeoutMillis) {
        this.raft = raft;
        this.folder = folder;
        this.disk = disk;
        this.reserve = new SegmentReserve(disk);

        this.applier = applier;
        this.state = state;
        this.freshness = freshness;
        this.electionTimeoutNanos = electionTimeoutMillis * 1_000_000L;
    }

    /**
     * Whether the replica is rejecting the leader's entries, or the snapshot that it needs first, for lack of disk
     * space.
     */
    public boolean lacksSpace() {
        return !disk.hadSpaceForEntries(refusedBytes, raft.configuration().shouldVote()) || needsRefusedSnapshot();
    }

    /** The size of the entries or the snapshot that a learner has rejected for lack of space, and still needs. */
    public long bytesRefusedAsLearner() {
        if (raft.configuration().shouldVote()) {
            return 0;
        }
        return needsRefusedSnapshot() ? raft.storage().refusedSnapshotBytes() : refusedBytes;
    }

    private boolean needsRefusedSnapshot() {
        long refused = raft.storage().refusedSnapshotIndex();
        // A snapshot's index also counts Raft's internal entries.
        return refused > state.appliedIndex() && refused > raft.appliedIndex();
    }

    /**
     * Why entries or a probe are rejected; null if they are accepted.
     *
     * <p>A rejected leader retries after a tenth of the election timeout. Entries that do not follow on from the log
     * are passed to Raft anyway, which writes nothing and reports where the log ends.
     */
    @Nullable
    String refusal(AppendEntriesRequest entries) {
        if (!raft.isAddressedAs(entries.getPeerId())) {
            // Addressed to another directory id, perhaps by a leader of an earlier epoch. Raft rejects them.
            return null;
        }
        // Entries are not decoded here, so in a group with topics all of their bytes count as records.
        long segmentBytes = applier.writesSegments() ? entries.getData().size() : 0;
        long bytes = entries.getData().size() + segmentBytes;
        releaseApplied();
        try {
            if (!disk.hasSpaceForEntries(bytes, raft.configuration().shouldVote())
                    && raft.mayReach(entries.getPrevLogIndex())
                    && !(isNeeded() && hasRoomForNewLeader(entries))) {
                refusedBytes = bytes;
                return LACKS_SPACE;
            }
            if (bytes > 0 && refusedBytes > 0) {
                refusedBytes = 0;
            }
        } catch (IOException failed) {
            return failed.toString();
        }
        if (entries.getEntriesCount() > 0 && !continuesWhatIsApplied(entries)) {
            return "they contradict what is applied here";
        }
        if (segmentBytes > 0) {
            reserve.add(entries.getPrevLogIndex(), entries.getEntriesCount(), segmentBytes);
        }
        return null;
    }

    /** Releases the disk space that was reserved for the segments of entries that have been applied since. */
    public void releaseApplied() {
        if (applier.writesSegments()) {
            reserve.releaseUpTo(state.appliedIndex());
        }
    }

    /** Releases all reserved disk space. */
    public void close() {
        reserve.close();
    }

    /**
     * Whether the group may be leaderless without this voter, because no leader has answered for a while. A new leader
     * takes office only once a majority has its first entry and everything before it.
     */
    private boolean isNeeded() {
        return raft.configuration().shouldVote() && freshness.silenceNanos() > electionTimeoutNanos;
    }

    /**
     * Whether there is space for these entries and those accepted just before: a leader sends dozens of requests before
     * the first is on disk.
     */
    private synchronized boolean hasRoomForNewLeader(AppendEntriesRequest entries) {
        long before = entries.getPrevLogIndex();
        boolean isWritten = before != newLeaderIndex || before <= raft.storage().durableIndex();
        long bytes = entries.getData().size() + (isWritten ? 0 : newLeaderBytes);
        if (!disk.hadSpaceForNewLeader(bytes)) {
            return false;
        }
        newLeaderBytes = bytes;
        newLeaderIndex = before + entries.getEntriesCount();
        return true;
    }

    /**
     * Whether entries agree with the applied part of the log; stops the replica if not.
     *
     * <p>Raft guarantees this while a majority keeps its disks. JRaft does not check it: if all voters bootstrap again,
     * it treats entries below the applied index as known and appends the rest. The entries' terms distinguish the two
     * logs.
     */
    private boolean continuesWhatIsApplied(AppendEntriesRequest entries) {
        if (entries.getTerm() < raft.storage().term()) {
            // Late entries from a deposed leader. Raft rejects them.
            return true;
        }
        long before = entries.getPrevLogIndex();
        // The persisted commit index counts too: after a restart nothing is applied until the leader sends its commit
        // index.
        long applied = reachedIndex();
        if (before >= applied) {
            return true;
        }
        long index = Math.min(applied, before + entries.getEntriesCount());
        long term = entries.getEntries((int) (index - before) - 1).getTerm();
        long known = raft.termAt(index);
        if (known == 0 ? mayHaveBeenCompacted(index, term) : known == term) {
            return true;
        }
        stop();
        return false;
    }

    /** Whether the log may have had an entry of that term at that index; terms never decrease along a log. */
    private boolean mayHaveBeenCompacted(long index, long term) {
        LogId last = raft.lastEntry();
        return last.getIndex() < index || last.getTerm() >= term;
    }

    /** The index up to which entries are applied here, or were before the node last restarted. */
    public long reachedIndex() {
        return Math.max(state.appliedIndex(), folder.persistedCommitIndex());
    }

    /** The group incarnation of the entries applied here; 0 if unknown. */
    public long incarnation() {
        // After a restart the folder's value counts: nothing is applied until the leader sends its commit index.
        return state.incarnation() == 0 ? folder.incarnation() : state.incarnation();
    }

    /**
     * Whether the group's current incarnation matches the applied state; stops the replica if not.
     *
     * <p>Terms cannot distinguish two histories that started in the same minute, and an idle leader sends no entries.
     *
     * @param current 0 if unknown
     */
    public boolean isContinuedBy(long current) {
        long ours = incarnation();
        boolean isOurs = ours == current || ours == 0 || current == 0;
        if (!isOurs) {
            stop();
        }
        return isOurs;
    }

    /** Stops the replica because the group's log has diverged from what was applied here. */
    public void stop() {
        applier.stop(divergenceReason());
    }

    /** The reason to report when the group's log has diverged from what was applied here. */
    String divergenceReason() {
        return "the group has bootstrapped again, without the writes that it had acknowledged: all its "
                + "voters have lost their disks, or were given older copies. "
                + folder.directory()
                + " still has those writes and may be the last copy: keep it. To continue from it, "
                + "stop the voters that bootstrapped again, move their data directories aside, and "
                + "restart this node: see 'Two incarnations' in docs/operations/members.md";
    }
}
