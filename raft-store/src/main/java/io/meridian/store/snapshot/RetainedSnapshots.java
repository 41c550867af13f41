// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.Folders;
import io.meridian.store.logstorage.WakingLog;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that a replica keeps after a newer one has replaced them, as hard links. The log is not compacted past
 * the oldest. Index 0 stands for the empty state before the first entry. Thread-safe.
 */
public final class RetainedSnapshots implements WakingLog.Retained {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedSnapshots.class);

    private final ReplicaFolder folder;
    // The term of each snapshot's last entry, by its index.
    private final NavigableMap<Long, Long> terms = new ConcurrentSkipListMap<>();
    private final AtomicInteger sentCount = new AtomicInteger();
    private volatile boolean isEnabled = true;
    private volatile long lastReplaced;

    public RetainedSnapshots(ReplicaFolder folder) {
        this.folder = folder;
    }

    /** Finds the snapshots on disk, and deletes what a crash has left unfinished. */
    synchronized void open() throws IOException {
        Folders.deleteAll(temporary());
        for (long index : ReplicaFolder.snapshotsIn(folder.retained())) {
            terms.put(index, termOf(pathOf(index)));
        }
    }

    /** The term of a snapshot's last entry; 0 if its metadata is missing or damaged. */
    public static long termOf(Path snapshot) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        return ChecksummedSnapshots.problemWith(snapshot).isEmpty()
                        && table.loadFromFile(snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE)
                                .toString())
                ? table.getMeta().getLastIncludedTerm()
                : 0;
    }

    /** Sets whether snapshots that are replaced from now on are retained. */
    public void enable(boolean whether) {
        isEnabled = whether;
    }

    /**
     * Retains the newest snapshot, which is about to be replaced. A failure must not keep the next from being saved.
     */
    synchronized void retainNewest() {
        long index = folder.newestSnapshot();
        lastReplaced = index;
        if (!isEnabled || terms.containsKey(index)) {
            return;
        }
        try {
            Folders.deleteAll(temporary());
            link(ReplicaFolder.snapshotIn(folder.snapshot(), index), temporary());
            Files.move(temporary(), pathOf(index), StandardCopyOption.ATOMIC_MOVE);
            Folders.sync(folder.retained());
            Folders.sync(folder.directory());
            terms.put(index, termOf(pathOf(index)));
        } catch (IOException failed) {
            LOG.warn("snapshot {} cannot be retained in {}: {}", index, folder.retained(), failed.toString());
        }
    }

    private static void link(Path snapshot, Path copy) throws IOException {
        Files.createDirectories(copy);
        String[] names = snapshot.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            Files.createLink(copy.resolve(name), snapshot.resolve(name));
        }
        Folders.sync(copy);
    }

    /** Deletes a snapshot, which lets the log be compacted past it. */
    public synchronized void release(long index) throws IOException {
        Folders.deleteAll(temporary());
        if (Files.exists(pathOf(index))) {
            Files.move(pathOf(index), temporary(), StandardCopyOption.ATOMIC_MOVE);
        }
        terms.remove(index);
        Folders.deleteAll(temporary());
    }

    /**
     * Links the last snapshot at or before an index, be it the newest, into another directory of snapshots.
     *
     * @return its index; -1 if there is none
     */
    public synchronized long linkLastUpTo(long index, Path snapshots) throws IOException {
        long newest = folder.newestSnapshot();
        Long found = newest <= index ? Long.valueOf(newest) : terms.floorKey(index);
        if (found == null) {
            return -1;
        }
        Path source = terms.containsKey(found) ? pathOf(found) : ReplicaFolder.snapshotIn(folder.snapshot(), found);
        link(source, ReplicaFolder.snapshotIn(snapshots, found));
        Folders.sync(snapshots);
        return found;
    }

    void countSent() {
        sentCount.incrementAndGet();
    }

    /** How often one of them, or the newest snapshot, was opened for a peer. */
    public int sentCount() {
        return sentCount.get();
    }

    public NavigableSet<Long> indexes() {
        return new TreeSet<>(terms.keySet());
    }

    /** The index of the snapshot before the newest; 0 if none was replaced since the replica was opened. */
    public long lastReplaced() {
        return lastReplaced;
    }

    @Override
    public long oldestIndex() {
        Map.Entry<Long, Long> oldest = terms.firstEntry();
        return oldest == null ? Long.MAX_VALUE : oldest.getKey();
    }

    @Override
    public long termAt(long index) {
        return terms.getOrDefault(index, 0L);
    }

    /** The size of a snapshot, with the linked files that the newest one does not share. */
    public long bytesOf(long index) {
        Path newest = ReplicaFolder.snapshotIn(folder.snapshot(), folder.newestSnapshot());
        return Arrays.stream(Objects.requireNonNullElse(pathOf(index).toFile().listFiles(), new File[0]))
                .filter(file ->
                        file.getName().equals(SnapshotFiles.FILE) || Files.notExists(newest.resolve(file.getName())))
                .mapToLong(File::length)
                .sum();
    }

    Path pathOf(long index) {
        return ReplicaFolder.snapshotIn(folder.retained(), index);
    }

    private Path temporary() {
        return folder.retained().resolve("temp");
    }
}
