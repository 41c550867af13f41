// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.VoteFile;
import io.meridian.store.logstorage.StorageCallbacks;
import io.meridian.store.logstorage.TailLogStorage;
import io.meridian.store.snapshot.ChecksummedSnapshots;
import io.meridian.store.snapshot.RetainedSnapshots;
import io.meridian.store.snapshot.SnapshotInbox;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates JRaft's storage for the log, votes and snapshots. */
public final class RaftStorage extends DefaultJRaftServiceFactory {
    private final StorageCallbacks callbacks;
    private final NodeClock nodeClock;
    private final @Nullable ReplicaFolder folder;
    private final @Nullable SnapshotInbox inbox;
    private final @Nullable RetainedSnapshots retained;
    private volatile @Nullable TailLogStorage log;
    private volatile @Nullable VoteFile votes;
    private volatile @Nullable String problem;
    private volatile Runnable beforeLogOpens = () -> {};
    // The replica's term. Raised before it is persisted, and so before any vote is cast in it.
    private volatile long term;

    public RaftStorage(NodeClock clock) {
        this(new StorageCallbacks() {}, null, null, () -> true, clock);
    }

    /**
     * @param folder holds the replica's snapshots; null for JRaft's default storage
     * @param disk the disk that the folder is on
     * @param isVoter whether the replica votes; learners leave more disk space free
     */
    RaftStorage(
            StorageCallbacks callbacks,
            @Nullable ReplicaFolder folder,
            @Nullable DiskSpace disk,
            BooleanSupplier isVoter,
            NodeClock nodeClock) {
        this.callbacks = callbacks;
        this.folder = folder;
        this.inbox = folder == null || disk == null
                ? null
                : new SnapshotInbox(folder.snapshot().resolve("partial"), disk, isVoter, nodeClock);
        this.retained = folder == null ? null : new RetainedSnapshots(folder);
        this.nodeClock = nodeClock;
    }

    /** The older snapshots of a storage that has a folder. */
    RetainedSnapshots retained() {
        return Objects.requireNonNull(retained);
    }

    /** The index of the first entry on disk; 1 until the log is open. */
    long firstIndex() {
        TailLogStorage open = log;
        return open == null ? 1 : open.getFirstLogIndex();
    }

    /** See {@link TailLogStorage#amend}. */
    void amend(LogEntry entry, ByteBuffer data) throws IOException {
        Objects.requireNonNull(log).amend(entry, data);
    }

    /** See {@link TailLogStorage#bytesAfter}. */
    long bytesAfter(long index) {
        TailLogStorage open = log;
        return open == null ? 0 : open.bytesAfter(index);
    }

    /** The last index written and synced since the log was opened; 0 if there is none. */
    long durableIndex() {
        TailLogStorage open = log;
        return open == null ? 0 : open.durableIndex();
    }

    /** See {@link TailLogStorage#stableIndex}. */
    long lastingIndex(LongUnaryOperator termAt) {
        TailLogStorage open = log;
        return open == null ? 0 : open.stableIndex(termAt);
    }

    /** See {@link TailLogStorage#syncedIndex}. */
    public long syncedIndex(LongUnaryOperator termAt) {
        TailLogStorage open = log;
        return open == null ? 0 : open.syncedIndex(termAt);
    }

    /** The index of the leader's snapshot that was last rejected for lack of space; 0 if there is none. */
    long refusedSnapshotIndex() {
        return inbox == null ? 0 : inbox.refusedIndex();
    }

    long refusedSnapshotBytes() {
        return inbox == null ? 0 : inbox.refusedBytes();
    }

    /** The age of the log write or vote write in progress, whichever is older; 0 if there is none. */
    public long writingNanos() {
        TailLogStorage open = log;
        VoteFile file = votes;
        return Math.max(
                open == null ? 0 : open.writing().nanos(),
                file == null ? 0 : file.recording().nanos());
    }

    /** The replica's term, at least that of every vote that it has cast; 0 before it starts. Does not block. */
    public long term() {
        return term;
    }

    /** What was found unusable when the storage was opened, for the operator; null if nothing was. */
    @Nullable
    String problem() {
        return problem;
    }

    void setProblem(String reason) {
        problem = reason;
    }

    /** Runs an action after JRaft's node has created its log manager, and before it opens or shares it. */
    void beforeLogOpens(Runnable action) {
        beforeLogOpens = action;
    }

    // NodeImpl.initLogStorage calls this between those two steps, and nothing else does.
    @Override
    public LogEntryCodecFactory createLogEntryCodecFactory() {
        beforeLogOpens.run();
        return super.createLogEntryCodecFactory();
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        TailLogStorage created = new TailLogStorage(Path.of(uri), callbacks, nodeClock);
        log = created;
        return created;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        VoteFile created = new Votes(Path.of(uri));
        votes = created;
        return created;
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        return folder == null || inbox == null
                ? super.createSnapshotStorage(options)
                : new ChecksummedSnapshots(
                        folder, retained(), inbox, options.getRaftOptions(), this::setProblem, callbacks::accepts);
    }

    private final class Votes extends VoteFile {
        Votes(Path directory) {
            super(directory, callbacks::initialTerm, RaftStorage.this::setProblem, nodeClock);
        }

        @Override
        public boolean init(RaftMetaStorageOptions options) {
            if (!super.init(options)) {
                return false;
            }
            term = getTerm();
            return true;
        }

        @Override
        protected boolean awaitRetry(IOException failed) {
            return callbacks.awaitRetry(failed);
        }

        @Override
        public boolean setTerm(long next) {
            term = next;
            return super.setTerm(next);
        }

        @Override
        public boolean setTermAndVotedFor(long next, PeerId peer) {
            term = next;
            return super.setTermAndVotedFor(next, peer);
        }
    }
}
