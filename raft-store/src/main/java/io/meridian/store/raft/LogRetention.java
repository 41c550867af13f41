// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.common.StoreContext;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.Folders;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.logstorage.LogEntryCodec;
import io.meridian.store.snapshot.RetainedSnapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the entries that another region or the archive lacks, with a snapshot from before them; see ADR 0024.
 *
 * <p>For each of the {@link RetentionFloors} a replica retains the last snapshot at or before it. It also retains the
 * first one after it, so that a floor that always lags still reaches a later snapshot. Past the bound, the oldest goes.
 *
 * <p>Limit (backups): Log retained for the archive and for other regions, per replica | {raft.retained-log-bytes}, at
 * least as for a lagging replica, with up to two older snapshots for each; less if disk space is short | The archive
 * has a gap, and a new backup is taken. After a failover, the lost writes are
 * [incomplete](../runbooks.md#incomplete-lost-writes)
 */
public final class LogRetention {
    private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

    private static final int COPY_BYTES = 4 << 20;

    private final String group;
    private final SnapshotCadence cadence;
    private final DiskSpace disk;
    private final ReplicaFolder folder;
    private final RaftMember raft;
    private final RetainedSnapshots snapshots;
    private final RetentionFloors floors;
    // The snapshots that were retained when the floors were last saved. Used by tick only.
    private Set<Long> savedFor = Set.of();

    public LogRetention(StoreContext context, ReplicaFolder folder, RaftMember raft) {
        this.group = raft.configuration().desired().group();
        this.cadence = context.tuning().snapshots();
        this.disk = context.disk();
        this.folder = folder;
        this.raft = raft;
        this.snapshots = raft.storage().retained();
        snapshots.enable(cadence.retainedBytesMin() > 0);
        this.floors = new RetentionFloors(context, folder, raft);
    }

    public RetentionFloors floors() {
        return floors;
    }

    /** See {@link RetainedSnapshots#sentCount}. */
    public int sentSnapshots() {
        return snapshots.sentCount();
    }

    /**
     * Gives up the log before the newest snapshot, whoever lacks it, because nobody can read it past its damage.
     *
     * @return whether the compaction has finished
     */
    public BooleanSupplier dropDamagedLog() throws IOException {
        long newest = folder.newestSnapshot();
        for (long index : snapshots.indexes()) {
            snapshots.release(index);
        }
        raft.compactLog(newest);
        return () -> raft.storage().firstIndex() > newest;
    }

    /** Whether some region or the archive lacks entries up to this index. */
    boolean isNeededUpTo(long index) {
        return floors.byName().values().stream().anyMatch(floor -> floor < index);
    }

    /**
     * Releases the snapshots and entries that are no longer needed, or that exceed the bound. Blocks on the disk.
     * Single-threaded.
     *
     * @param snapshotBytes the size of the newest snapshot
     * @return whether it has released any
     */
    boolean tick(boolean isLeading, long snapshotBytes) {
        floors.tick(isLeading);
        Map<String, Long> now = floors.byName();
        snapshots.enable(!now.isEmpty() && cadence.retainedBytesMin() > 0);
        NavigableSet<Long> held = snapshots.indexes();
        if (held.isEmpty()) {
            return false;
        }
        long newest = folder.newestSnapshot();
        // The newest is among them just before it is replaced.
        held.remove(newest);
        // An installed snapshot discards the log before it.
        NavigableSet<Long> usable = held.tailSet(raft.storage().firstIndex() - 1, true);
        NavigableSet<Long> kept = neighboursOf(now.values(), usable, newest);
        if (!kept.isEmpty() && lacksSpace(kept.first(), snapshotBytes)) {
            // One for each tick, and first those that no floor has reached.
            long dropped = kept.descendingSet().stream()
                    .filter(index -> now.values().stream().noneMatch(floor -> index.equals(kept.floor(floor))))
                    .findFirst()
                    .orElse(kept.first());
            giveUp(kept, dropped, "disk space is short");
        } else if (!kept.isEmpty() && raft.storage().bytesAfter(kept.first()) > cadence.retainedBytes(snapshotBytes)) {
            giveUp(kept, kept.first(), "it exceeds raft.retained-log-bytes");
        }
        held.removeAll(kept);
        release(held, kept);
        return !held.isEmpty();
    }

    private static NavigableSet<Long> neighboursOf(Collection<Long> floors, NavigableSet<Long> held, long newest) {
        NavigableSet<Long> found = new TreeSet<>();
        for (long floor : floors) {
            Long before = held.floor(floor);
            Long after = held.higher(floor);
            if (before != null && floor < newest) {
                found.add(before);
            }
            if (after != null) {
                found.add(after);
            }
        }
        return found;
    }

    /** Whether the disk is short of space for writes or for the next snapshot, and releasing would gain any. */
    private boolean lacksSpace(long oldest, long snapshotBytes) {
        return (disk.isShort() || !disk.hadSpaceFor(2 * snapshotBytes))
                && raft.storage().bytesAfter(oldest) + snapshots.bytesOf(oldest) > cadence.shortLogBytes(0);
    }

    private void giveUp(NavigableSet<Long> kept, long index, String reason) {
        if (index == kept.first()) {
            LOG.warn(
                    "group {} gives up the log after entry {}, because {}. Other copies have it up to {}: if one of "
                            + "these regions takes over, the lost writes will be incomplete, and the archive may get a gap",
                    group,
                    index,
                    reason,
                    floors.byName().entrySet().stream()
                            .map(floor -> "entry " + floor.getValue() + " (" + floor.getKey() + ")")
                            .sorted()
                            .collect(Collectors.joining(", ")));
        }
        kept.remove(index);
    }

    private void release(NavigableSet<Long> released, NavigableSet<Long> kept) {
        try {
            for (long index : released) {
                snapshots.release(index);
            }
            if (!released.isEmpty()) {
                // The log since the previous snapshot stays for lagging replicas, as it always does.
                raft.compactLog(kept.isEmpty() ? Math.max(snapshots.lastReplaced(), released.last()) : kept.first());
            }
            if (!kept.isEmpty() && (!released.isEmpty() || !kept.equals(savedFor))) {
                floors.save();
                savedFor = kept;
            }
        } catch (IOException failed) {
            LOG.warn("group {}: {} cannot be written: {}", group, folder.retained(), failed.toString());
        }
    }

    /**
     * Creates a replica's directory in which the entries between two indexes can be applied again: a snapshot from
     * before them, and the log from there. Any thread.
     *
     * @return false, with nothing created, if they are no longer retained
     */
    public boolean copyTo(Path directory, long after, long last) throws IOException {
        Folders.deleteAll(directory);
        long snapshot = snapshots.linkLastUpTo(after, directory.resolve("snapshot"));
        boolean isCopied = snapshot >= 0 && copyLog(directory.resolve("log"), snapshot, last);
        if (!isCopied) {
            Folders.deleteAll(directory);
        }
        return isCopied;
    }

    private boolean copyLog(Path to, long after, long last) throws IOException {
        try (SegmentLog copy = SegmentLog.open(to, _ -> {})) {
            copy.reset(after + 1);
            List<LogRecord> batch = new ArrayList<>();
            long bytes = 0;
            for (long index = after + 1; index <= last; index++) {
                LogRecord record =
                        raft.entryAt(index).map(LogEntryCodec::recordOf).orElse(null);
                if (record == null) {
                    return false;
                }
                batch.add(record);
                bytes += record.content().remaining();
                if (bytes >= COPY_BYTES || index == last) {
                    copy.append(batch);
                    batch.clear();
                    bytes = 0;
                }
            }
            return true;
        }
    }
}
