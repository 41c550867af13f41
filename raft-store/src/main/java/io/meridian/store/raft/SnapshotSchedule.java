// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.meridian.engine.Threshold;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.sleep.ReplicaSleep;
import io.meridian.store.sleep.SleepFolder;
import io.meridian.store.snapshot.LogSinceSnapshot;
import io.meridian.store.snapshot.SnapshotFiles;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.DatabaseWalk;
import io.meridian.store.state.StateMemory;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers a replica's snapshots when they are due.
 *
 * <p>With each snapshot JRaft compacts the log up to the previous one. A leader therefore takes none while another
 * replica has not passed the latest: that replica may be receiving it, and will continue from there in the log.
 * {@link LogRetention} keeps what other regions and the archive lack, without delaying snapshots.
 */
public final class SnapshotSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);
    /**
     * How long a leader that steps down keeps the log, since it may win the next election; also how long the log is
     * kept for others on a low disk.
     */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After a walk was refused, no digest starts for this long; the walk's caller retries much sooner. */
    private static final long WALK_PRIORITY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long WALK_RETRY_MILLIS = 2;

    /** The least time between a snapshot and the next one that only records sleeping databases. */
    private static final Threshold SLEPT_MILLIS = new Threshold("millis until a snapshot of sleepers", 30_000, 1_000);

    private static final long REMOVED_BYTES_MIN = 1 << 20;

    private final String group;
    private final NodeClock nodeClock;
    private final SnapshotCadence cadence;
    private final ReplicaFolder folder;
    private final DiskSpace disk;
    private final Applier applier;
    private final AppliedState state;
    private final SnapshotFiles files;
    private final LaggingReplicas others;
    private final LogRetention retention;
    private final RaftMember raft;
    // When another replica was last seen to need the log that the next snapshot would compact.
    private long neededNanos;
    // When this replica last had enough disk space.
    private long hadSpaceNanos;
    private volatile long startedNanos;
    private volatile boolean hasFailed;
    // The state's heap size when the last failed snapshot started.
    private volatile long failedBytes;
    // The most that dataBytes has been since the newest snapshot began.
    private volatile long peakDataBytes;
    private volatile boolean lacksSpace;
    private volatile boolean waitsForDigest;
    private volatile boolean needsEntry;
    private volatile boolean isSleepUrgent;
    private volatile boolean isNewestDamaged;
    private volatile boolean isApplierWaiting;
    private volatile long walkRefusedNanos;
    // The bytes of log that the newest snapshot also covers. Raft keeps them until the next one, unless the disk needs
    // the space. Unknown after a restart.
    private volatile long keptBytes = Long.MAX_VALUE;
    private final AtomicBoolean isSaving = new AtomicBoolean();
    // The most recently started walk.
    private final AtomicReference<@Nullable DatabaseWalk> walk = new AtomicReference<>();

    public SnapshotSchedule(
            String group,
            SnapshotCadence cadence,
            ReplicaFolder folder,
            DiskSpace disk,
            Applier applier,
            AppliedState state,
            SnapshotFiles files,
            LaggingReplicas others,
            LogRetention retention,
            RaftMember raft,
            NodeClock nodeClock) {
        this.group = group;
        this.cadence = cadence;
        this.folder = folder;
        this.disk = disk;
        this.applier = applier;
        this.state = state;
        this.files = files;
        this.others = others;
        this.retention = retention;
        this.raft = raft;
        this.nodeClock = nodeClock;
        this.neededNanos = nodeClock.nanos() - KEPT_NANOS;
        this.hadSpaceNanos = nodeClock.nanos();
        this.startedNanos = nodeClock.nanos();
        this.walkRefusedNanos = nodeClock.nanos() - WALK_PRIORITY_NANOS;

        applier.digestCoordinator().yieldWhile(this::hasPriorityOverDigests);
    }

    private boolean hasPriorityOverDigests() {
        return waitsForDigest || isSaving.get() || nodeClock.nanos() - walkRefusedNanos < WALK_PRIORITY_NANOS;
    }

    /**
     * Starts a snapshot if one is due, and compacts the log on a low disk, which blocks. Single-threaded.
     *
     * @param shrunkBytesMax see {@code MemoryBudget.shrunkBytesMax}
     */
    public void tick(boolean isLeading, long shrunkBytesMax) {
        others.tick();
        peakDataBytes = Math.max(peakDataBytes, dataBytes());
        if (retention.tick(isLeading, files.transferBytes()) && needsSpace()) {
            keptBytes = Long.MAX_VALUE;
        }
        if (isLeading) {
            long newest = folder.newestSnapshot();
            boolean isNeeded = newest > 0 && others.needLogAfter(newest);
            neededNanos = nodeClock.nanos() - (isNeeded ? 0 : KEPT_NANOS);
        }
        boolean isLogNeeded = nodeClock.nanos() - neededNanos < KEPT_NANOS;
        if (!needsSpace()) {
            hadSpaceNanos = nodeClock.nanos();
        }
        // Otherwise a state too large for a second snapshot on the disk could never be shrunk. Also, the replica that
        // needs the log may be unable to accept it; after a while it gets the snapshot instead.
        boolean mustCompact = lacksSpace || disk.isExhausted() || nodeClock.nanos() - hadSpaceNanos > KEPT_NANOS;
        // Not on a disk that is merely short of space: the backup archive may not have read that log yet.
        if (keptBytes > cadence.shortLogBytes(0)
                && needsSpace()
                && (mustCompact || !(isLogNeeded || retention.isNeededUpTo(folder.newestSnapshot())))) {
            keptBytes = 0;
            raft.compactLog(Long.MAX_VALUE);
        }
        // This node's ability to restart takes priority over the log that another node needs.
        boolean hasShrunk = applier.sinceSnapshot().peakBytes() - state.memory().pinnedBytes() > shrunkBytesMax;
        DatabaseWalk walking = walk.get();
        if (walking != null && !walking.isClosed()) {
            // A walk is waited for as long as a lagging replica would be.
            if (hasShrunk || (isDue() && !mayKeepMore())) {
                walking.abort();
            }
            return;
        }
        // A finished walk must not keep its state reachable.
        walk.compareAndSet(walking, null);
        boolean hasSlept = hasSlept();
        needsEntry = hasSlept && mayBegin() && hasNothingToSave();
        boolean isDue = isDue() || (hasSlept && !needsEntry);
        boolean isWanted =
                mayBegin() && (hasShrunk || (isDue && isNewestDamaged) || (isDue && !(isLogNeeded && mayKeepMore())));
        // Only one walk can run at a time, and a digest must be taken at exactly its index.
        boolean isDigestPending = applier.digestCoordinator().isRequested();
        if (isWanted && !isDigestPending) {
            begin(_ -> {});
        }
        waitsForDigest = isWanted && isDigestPending;
    }

    /**
     * Whether a snapshot should record that databases have gone to sleep, so that a restart does not load them, or that
     * sleeping ones were dropped, so that their files go. It is taken soon if it costs little by comparison, and
     * at once if the disk is full.
     */
    private boolean hasSlept() {
        long bytes = files.sleep().unsavedBytes().get();
        if (bytes <= 0) {
            isSleepUrgent = false;
            isNewestDamaged = false;
            return false;
        }
        return isSleepUrgent
                || needsSpace()
                || sinceMillis() > (bytes >= state.memoryBytes() / 4 ? SLEPT_MILLIS.get() : cadence.intervalMillis());
    }

    /** Has the databases that are asleep now recorded in a snapshot without delay. */
    public void saveSleepersSoon() {
        isSleepUrgent = true;
    }

    /** Replaces a damaged snapshot without delay. A replica that waits for it would otherwise keep it in place. */
    void replaceDamaged() {
        files.sleep().unsavedBytes().incrementAndGet();
        isNewestDamaged = true;
        isSleepUrgent = true;
    }

    /** Whether a snapshot is due that JRaft will take only after another entry. */
    public boolean needsEntry() {
        return needsEntry;
    }

    public LogRetention retention() {
        return retention;
    }

    /** Whether a snapshot is in progress, from before its walk starts until its files are in place. */
    public boolean isSaving() {
        return isSaving.get();
    }

    /** See {@code Replica.awaitWalk}. */
    public Optional<DatabaseWalk> awaitWalk(int database, Duration timeout, Runnable check)
            throws InterruptedException {
        long startNanos = nodeClock.nanos();
        while (true) {
            check.run();
            Optional<DatabaseWalk> started = walk(database);
            if (started.isPresent() || nodeClock.nanos() - startNanos > timeout.toNanos()) {
                return started;
            }
            nodeClock.sleep(WALK_RETRY_MILLIS); // polls: signalling the end of each entry would slow down the applier
        }
    }

    /** See {@code Replica.walk}. */
    public Optional<DatabaseWalk> walk(int database) {
        if (isSaving.get() || applier.digestCoordinator().isRequested()) {
            walkRefusedNanos = nodeClock.nanos();
            return Optional.empty();
        }
        try (var _ = files.sleep().folder().hold(database)) {
            Optional<DatabaseWalk> started = state.beginWalk(database).map(cursor -> new DatabaseWalk(state, cursor));
            started.ifPresent(walk::set);
            started.ifPresent(begun -> begun.cursor().stub().ifPresent(stub -> openFile(begun, stub)));
            return started;
        }
    }

    /** Throws IllegalStateException, after closing the walk, if the file is unusable and cannot be replaced. */
    private void openFile(DatabaseWalk begun, SleepingKeys stub) {
        ReplicaSleep sleep = files.sleep();
        try {
            Optional<String> problem = SleepFolder.problemWith(sleep.folder().pathOf(stub.fileName()), stub);
            if (problem.isPresent() && !sleep.repair().tryReplace(stub, problem.get())) {
                throw new IOException(problem.get());
            }
            begun.readFrom(sleep.folder().open(stub));
        } catch (IOException | RuntimeException unusable) {
            begun.close();
            throw new IllegalStateException(
                    "the file of the sleeping database is unusable: " + unusable.getMessage(), unusable);
        }
    }

    private boolean mayBegin() {
        // A failed snapshot is retried after 30 s, unless much data was removed since. Otherwise at most one starts per
        // second, or without delay if disk space is short.
        boolean mayFailAgain = hasFailed && state.memoryBytes() >= failedBytes / 2;
        long pauseMillis = mayFailAgain ? 30_000 : isShortOfSpace() && !lacksSpace ? 0 : 1_000;
        return state.failure() == null
                && !state.isLoading()
                && !applier.isReplaying()
                && !isSaving.get()
                && sinceMillis() > pauseMillis;
    }

    private long sinceMillis() {
        return (nodeClock.nanos() - startedNanos) / 1_000_000;
    }

    private boolean isDue() {
        return isWorthwhile(weightedBytes(), sinceMillis()) || wouldFreeSpace() || hasRemovalsToSave();
    }

    /** The size of all keys and values, including those that are asleep or cold. */
    private long dataBytes() {
        StateMemory memory = state.memory();
        return memory.residentBytes() + memory.sleepingBytes() + memory.coldBytes();
    }

    /**
     * Whether the disk is full, and so much has been removed since the last snapshot that another is worth writing. The
     * removed data may be in that snapshot, in the files that it links, or in the log.
     */
    private boolean hasRemovalsToSave() {
        return needsSpace() && peakDataBytes - dataBytes() > Math.max(REMOVED_BYTES_MIN, state.memoryBytes() / 16);
    }

    /** The log since the last snapshot. While the disk has space, records of topics may count for less. */
    private long weightedBytes() {
        LogSinceSnapshot since = applier.sinceSnapshot();
        long recordBytes = isShortOfSpace() ? 0 : since.recordBytes();
        return since.bytes()
                - recordBytes
                + cadence.weightOfRecords(recordBytes, files.newest().fileBytes());
    }

    private boolean isWorthwhile(long bytes, long sinceMillis) {
        return bytes > 0
                && (bytes > dueBytes()
                        || applier.sinceSnapshot().replayCostBytes()
                                > cadence.logBytes(files.newest().fileBytes())
                        || sinceMillis > cadence.intervalMillis());
    }

    /** Whether the log must be kept short, to preserve space for writes or for the replay of its records. */
    private boolean isShortOfSpace() {
        return disk.isShort() || (applier.sinceSnapshot().recordBytes() > 0 && !disk.hadSpaceForReplay());
    }

    private boolean needsSpace() {
        return disk.isLow() || raft.lacksSpace();
    }

    /** Whether disk space is short and the next snapshot would be much smaller than the last. */
    private boolean wouldFreeSpace() {
        SnapshotFiles.Size newest = files.newest();
        // The snapshot must not use up the space that writes still have.
        return (needsSpace() || (disk.isShort() && disk.hadSpaceFor(newest.fileBytesOf(state.memoryBytes()))))
                && newest.fileBytes() > cadence.shortLogBytes(0)
                && state.memoryBytes() < newest.memoryBytes() / 2;
    }

    /**
     * Whether the newest snapshot covers everything applied. JRaft then writes no new one, and only compacts the log.
     */
    private boolean hasNothingToSave() {
        try {
            return raft.get().getLastAppliedLogIndex() == folder.newestSnapshot();
        } catch (IllegalStateException closing) {
            return false;
        }
    }

    private long dueBytes() {
        long newest = files.newest().fileBytes();
        return isShortOfSpace() ? cadence.shortLogBytes(newest) : cadence.logBytes(newest);
    }

    /** Whether the disk has space for more log than usual, and a restart would have time to replay it. */
    private boolean mayKeepMore() {
        LogSinceSnapshot since = applier.sinceSnapshot();
        return !isShortOfSpace()
                && Math.max(weightedBytes(), since.replayCostBytes()) < cadence.neededLogBytes(files.transferBytes())
                && disk.hadSpaceFor(2 * files.newest().fileBytes());
    }

    /** Like {@link #begin}, repeated until a snapshot covers the given applied index. */
    public void saveUpTo(long index, Consumer<Boolean> whenDone) {
        begin(saved -> {
            if (saved && folder.newestSnapshot() < index) {
                // JRaft did not yet know that the last entry was applied, and had nothing new to save.
                saveUpTo(index, whenDone);
            } else {
                whenDone.accept(saved);
            }
        });
    }

    /** Whether the applier is waiting for a peer's snapshot. None of this replica can start until it continues. */
    boolean isApplierWaiting() {
        return isApplierWaiting;
    }

    void setApplierWaiting(boolean whether) {
        isApplierWaiting = whether;
    }

    /** Starts a snapshot of the applied state. The callback runs on any thread, with true once it is on disk. */
    void begin(Consumer<Boolean> whenDone) {
        startedNanos = nodeClock.nanos();
        boolean onlyCompacts = hasNothingToSave();
        // Checked first, because JRaft stops the replica permanently if it cannot create the directory.
        boolean lackedSpace = lacksSpace;
        lacksSpace = !onlyCompacts && !hasSpace();
        if (lacksSpace) {
            if (!lackedSpace) {
                LOG.warn("group {} takes no snapshot: too little space is left on the disk", group);
            }
            whenDone.accept(false);
            return;
        }
        if (!isSaving.compareAndSet(false, true)) {
            whenDone.accept(false);
            return;
        }
        long memoryBytes = state.memoryBytes();
        long dataBytes = dataBytes();
        try {
            raft.get().snapshot(status -> {
                if (status.isOk()) {
                    peakDataBytes = dataBytes;
                }
                finished(status, onlyCompacts, memoryBytes, whenDone);
            });
        } catch (RuntimeException refused) { // one of JRaft's pools is full
            finished(new Status(RaftError.EBUSY, "%s", refused.toString()), onlyCompacts, memoryBytes, whenDone);
        }
    }

    private void finished(Status status, boolean onlyCompacted, long memoryBytes, Consumer<Boolean> whenDone) {
        files.settled();
        if (status.isOk()) {
            keptBytes = onlyCompacted ? 0 : applier.bytesInSnapshot();
        } else {
            failedBytes = memoryBytes;
            LOG.warn("group {} could not save a snapshot: {}", group, status.getErrorMsg());
        }
        hasFailed = isLikelyToFailAgain(status);
        isSaving.set(false);
        whenDone.accept(status.isOk());
    }

    /**
     * False for a snapshot that only collided with a digest, an export or a full thread pool; it may be retried soon.
     */
    public static boolean isLikelyToFailAgain(Status finished) {
        return !finished.isOk() && finished.getRaftError() != RaftError.EBUSY;
    }

    /**
     * Whether there is disk space for the last snapshot plus all writes since, although much of that may be deleted by
     * now.
     */
    private boolean hasSpace() {
        SnapshotFiles.Size newest = files.newest();
        long max =
                Math.min(newest.fileBytes() + applier.sinceSnapshot().bytes(), newest.fileBytesOf(state.memoryBytes()));
        try {
            return disk.hasSpaceForSnapshot(max);
        } catch (IOException failed) {
            LOG.warn("the space left for group {} is not known: {}", group, failed.toString());
            return false;
        }
    }
}
