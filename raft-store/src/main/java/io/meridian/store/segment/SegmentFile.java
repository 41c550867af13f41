// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** What is known about one segment's file: which ranges are valid, which are synced, and who uses it. Thread-safe. */
final class SegmentFile {
    private final SegmentName name;
    private final String fileName;
    private final AtomicLong nodeCheckpoints;
    private final boolean isNew;
    private final Object checkLock = new Object();

    // Guarded by the monitor.
    private SparseIndex index = new SparseIndex();
    private Extents valid;
    private Extents synced;
    private Extents syncing = Extents.NONE;
    private long size;
    private long firstHash;
    private boolean isDirty;
    private boolean hasUncheckedBytes;
    private int users;
    private boolean isDeleted;

    /** @param nodeCheckpoints counts the checkpoints in all indexes of the node */
    SegmentFile(SegmentName name, long size, Extents synced, AtomicLong nodeCheckpoints) {
        this.name = name;
        this.fileName = name.fileName();
        this.nodeCheckpoints = nodeCheckpoints;
        this.isNew = size == 0;
        this.size = size;
        this.valid = synced;
        this.synced = synced;
        this.hasUncheckedBytes =
                size > synced.all().stream().mapToLong(Extent::bytes).sum();
    }

    SegmentName name() {
        return name;
    }

    /** Whether the file had no bytes when the replica started. */
    boolean isNew() {
        return isNew;
    }

    String fileName() {
        return fileName;
    }

    synchronized long size() {
        return size;
    }

    /** The hash after the file's first batch; 0 if that has never been valid here. */
    synchronized long firstHash() {
        return firstHash;
    }

    synchronized void firstHash(long hash) {
        firstHash = hash;
    }

    synchronized Extents valid() {
        return valid;
    }

    synchronized Extents synced() {
        return synced;
    }

    /** Keeps the file from being deleted until {@link #release}; returns false if it has been. */
    synchronized boolean acquire() {
        if (!isDeleted) {
            users++;
        }
        return !isDeleted;
    }

    synchronized void release() {
        users--;
    }

    /** Deletes the file unless it is in use, and returns whether it has. */
    synchronized boolean deleteFrom(SegmentDisk disk) throws IOException {
        if (users == 0) {
            disk.delete(fileName);
            isDeleted = true;
            valid = Extents.NONE;
            synced = Extents.NONE;
            clearIndex();
        }
        return isDeleted;
    }

    /** Records that the applier has written these batches. */
    synchronized void appended(Extent batches) {
        valid = valid.plus(batches);
        isDirty = true;
        grewTo(batches.end().position());
    }

    synchronized void grewTo(long position) {
        size = Math.max(size, position);
    }

    /** Records that a missing range has been verified and synced. */
    synchronized void restored(Extent batches) {
        valid = valid.plus(batches);
        synced = synced.plus(batches);
    }

    /** Makes a range missing. Its bytes stay in the file, because they may be the last copy. */
    synchronized void invalidate(Extent batches) {
        valid = valid.minus(batches);
        synced = synced.minus(batches);
        syncing = syncing.minus(batches);
        // A read error may be transient.
        hasUncheckedBytes = true;
    }

    /** Whether the missing ranges may be intact after all, and nobody has looked yet. */
    synchronized boolean hasUncheckedBytes() {
        return hasUncheckedBytes;
    }

    /** Held while the unchecked bytes are read, which takes too long for the file's own monitor. */
    Object checkLock() {
        return checkLock;
    }

    synchronized void markChecked() {
        hasUncheckedBytes = false;
    }

    synchronized boolean isDirty() {
        return isDirty;
    }

    /** Starts a sync of what has been appended; returns false if there is nothing. One sync at a time. */
    synchronized boolean beginSync() {
        boolean wasDirty = isDirty;
        isDirty = false;
        syncing = wasDirty ? valid : Extents.NONE;
        return wasDirty;
    }

    synchronized void endSync(boolean isSynced) {
        if (isSynced) {
            synced = synced.plus(syncing);
        } else {
            isDirty = true;
        }
        syncing = Extents.NONE;
    }

    /** See {@link SparseIndex#last}. */
    synchronized Checkpoint lastCheckpoint(Extent extent, Predicate<Checkpoint> test) {
        return index.last(extent, test);
    }

    /** See {@link SparseIndex#firstIn}. */
    synchronized Checkpoint firstCheckpointIn(Extent extent) {
        return index.firstIn(extent);
    }

    void index(List<Checkpoint> verified) {
        changeIndex(changed -> verified.forEach(changed::add));
    }

    void readUpTo(Checkpoint end) {
        changeIndex(changed -> changed.addCursor(end));
    }

    void thinIndex() {
        changeIndex(SparseIndex::thin);
    }

    synchronized void clearIndex() {
        nodeCheckpoints.addAndGet(-index.size());
        index = new SparseIndex();
    }

    private synchronized void changeIndex(Consumer<SparseIndex> change) {
        int before = index.size();
        change.accept(index);
        if (index.size() != before) {
            nodeCheckpoints.addAndGet(index.size() - before);
        }
    }
}
