// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.SegmentDisk.UnreadableException;
import java.io.IOException;
import java.io.SyncFailedException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of one folder, and the durable record of their valid ranges. Thread-safe. */
final class SegmentFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);

    private final SegmentDisk disk;
    private final AtomicLong nodeCheckpoints;
    private final Consumer<String> stopReplica;
    private final Map<SegmentName, SegmentFile> files = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();
    private final AtomicLong damagedRanges = new AtomicLong();
    private volatile boolean isListStale;
    private volatile @Nullable String syncFailure;

    /** @param stopReplica receives the reason if written bytes may have been lost */
    SegmentFiles(SegmentDisk disk, AtomicLong nodeCheckpoints, Consumer<String> stopReplica) {
        this.disk = disk;
        this.nodeCheckpoints = nodeCheckpoints;
        this.stopReplica = stopReplica;
    }

    /** Finds the existing files, without reading them. */
    void open() throws IOException {
        List<String> names = disk.names();
        Map<SegmentName, ExtentList.Entry> listed = names.contains(ExtentList.NAME) ? readList() : Map.of();
        for (String fileName : names) {
            SegmentName name = SegmentName.parse(fileName).orElse(null);
            if (name != null) {
                var _ = add(name, listed);
            }
        }
        isListStale = listed.entrySet().stream()
                .anyMatch(entry -> !entry.getValue().extents().equals(validOf(entry.getKey())));
        try {
            // The replay may bring such a file to its listed size again, without the listed content.
            saveListIfStale();
        } catch (IOException failed) {
            LOG.warn("{} cannot be written: {}", disk.path(ExtentList.NAME), failed.toString());
        }
    }

    /** Finds one file of a folder that no replica uses, and writes nothing. */
    SegmentFile openOnly(SegmentName name) throws IOException {
        return add(name, disk.names().contains(ExtentList.NAME) ? readList() : Map.of());
    }

    private SegmentFile add(SegmentName name, Map<SegmentName, ExtentList.Entry> listed) throws IOException {
        long size = disk.size(name.fileName());
        ExtentList.Entry entry = listed.getOrDefault(name, ExtentList.Entry.NONE);
        List<Extent> complete = entry.extents().all().stream()
                .filter(extent -> extent.end().position() <= size)
                .toList();
        SegmentFile file = new SegmentFile(name, size, new Extents(complete), nodeCheckpoints);
        file.firstHash(entry.firstHash());
        files.put(name, file);
        return file;
    }

    private Map<SegmentName, ExtentList.Entry> readList() throws IOException {
        try {
            return ExtentList.read(disk);
        } catch (CorruptBytesException | UnreadableException unusable) {
            LOG.warn(
                    "{} is unusable, so all segment files are verified again: {}",
                    disk.path(ExtentList.NAME),
                    unusable.getMessage());
            return Map.of();
        }
    }

    SegmentDisk disk() {
        return disk;
    }

    Collection<SegmentFile> all() {
        return files.values();
    }

    boolean contains(SegmentName name) {
        return files.containsKey(name);
    }

    /** Returns a file that the caller must release; null if there is none. */
    @Nullable
    SegmentFile acquire(SegmentName name) {
        SegmentFile file = files.get(name);
        return file != null && file.acquire() ? file : null;
    }

    /** Returns a file that the caller must release. A new one reaches the disk with its first write. */
    SegmentFile acquireOrAdd(SegmentName name) {
        while (true) {
            SegmentFile file = files.get(name);
            if (file == null) {
                files.putIfAbsent(name, new SegmentFile(name, 0, Extents.NONE, nodeCheckpoints));
                changed();
            } else if (file.acquire()) {
                return file;
            } else {
                files.remove(name, file);
            }
        }
    }

    Extents validOf(SegmentName name) {
        SegmentFile file = files.get(name);
        return file == null ? Extents.NONE : file.valid();
    }

    /** The ranges of a segment that are missing here. */
    List<Extent> gapsOf(int database, Segment segment) {
        return validOf(new SegmentName(database, segment.id())).gapsBefore(Checkpoint.endOf(segment));
    }

    boolean hasUncheckedBytes(SegmentName name) {
        SegmentFile file = files.get(name);
        return file != null && file.hasUncheckedBytes();
    }

    /** Changes when a file is added or deleted, or a range becomes missing or is restored; not with an append. */
    long version() {
        return version.get();
    }

    void changed() {
        version.incrementAndGet();
    }

    long damagedRanges() {
        return damagedRanges.get();
    }

    /** Makes as little as possible of a range missing, in which a scan of valid batches has found damage. */
    void locateDamage(SegmentFile file, DamageException damage) throws IOException {
        // Concurrent readers wait for one search, and then scan again.
        synchronized (file.checkLock()) {
            if (file.valid().covers(damage.extent())) {
                reportDamage(file, damage.narrowedTo(new DamageLocator(disk, file, damage.extent()).locate()));
            }
        }
    }

    void reportDamage(SegmentFile file, DamageException damage) {
        LOG.error(
                "{}: {}; they are not served until they are repaired", disk.path(file.fileName()), damage.getMessage());
        file.invalidate(damage.extent());
        damagedRanges.incrementAndGet();
        isListStale = true;
        changed();
    }

    /** Syncs a range that was missing and has been verified, and makes it valid. */
    void restore(SegmentFile file, Extent verified) throws IOException {
        syncContent(file);
        disk.syncNames();
        file.restored(verified);
        isListStale = true;
        changed();
    }

    /** Deletes a file unless it is in use, and returns whether it has. */
    boolean delete(SegmentFile file) throws IOException {
        if (!file.deleteFrom(disk)) {
            return false;
        }
        files.remove(file.name(), file);
        isListStale = true;
        changed();
        return true;
    }

    /** Makes everything durable that was appended before this call. */
    synchronized void sync() throws IOException {
        List<SegmentFile> dirty =
                files.values().stream().filter(SegmentFile::isDirty).toList();
        ConcurrentSyncs.forEach(dirty, disk.concurrentSyncs(), file -> {
            if (file.acquire()) {
                try {
                    syncAppends(file);
                } finally {
                    file.release();
                }
            }
        });
        saveListIfStale();
        if (syncFailure != null) {
            throw new SyncFailedException(syncFailure);
        }
    }

    private void syncAppends(SegmentFile file) throws IOException {
        if (file.beginSync()) {
            boolean isSynced = false;
            try {
                syncContent(file);
                isSynced = true;
                isListStale = true;
            } catch (UnreadableException gone) {
                file.valid().all().forEach(lost -> reportDamage(file, new DamageException(lost, "the file is gone")));
                throw failSync(file, gone);
            } finally {
                file.endSync(isSynced);
            }
        }
    }

    private void syncContent(SegmentFile file) throws IOException {
        if (syncFailure != null) {
            throw new SyncFailedException(syncFailure);
        }
        try {
            disk.sync(file.fileName());
        } catch (SyncFailedException failed) {
            throw failSync(file, failed);
        }
    }

    /** The kernel may have dropped the writes, and a second sync would succeed. Only a replay writes them again. */
    private IOException failSync(SegmentFile file, IOException cause) {
        String reason = disk.path(file.fileName()) + " cannot be synced (" + cause.getMessage()
                + "); check the disk and restart the node, which writes the records again from its log";
        syncFailure = reason;
        stopReplica.accept(reason);
        return new IOException(reason, cause);
    }

    boolean isListStale() {
        return isListStale;
    }

    synchronized void saveListIfStale() throws IOException {
        if (isListStale) {
            isListStale = false;
            try {
                ExtentList.write(disk, files.values());
            } catch (IOException | RuntimeException failed) {
                isListStale = true;
                throw failed;
            }
        }
    }

    /** Saves the list, so that known damage stays known, and releases the files. */
    synchronized void close() {
        try {
            saveListIfStale();
        } catch (IOException failed) {
            LOG.warn("{} cannot be written: {}", disk.path(ExtentList.NAME), failed.toString());
        }
        disk.close();
        files.values().forEach(SegmentFile::clearIndex);
    }
}
