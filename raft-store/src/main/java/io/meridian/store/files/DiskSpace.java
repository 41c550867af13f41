// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Watches how much space is left for a node's files, so that writes stop before the log cannot be written. For any
 * thread.
 *
 * <p>The last space is kept for work that makes room again. Below the bound for writes a leader takes only removals,
 * and below half of it none. A snapshot may use some of that half, because the log before it and the last snapshot are
 * deleted after it. A voter takes entries down to a quarter, because a removal needs a majority, and those that a new
 * leader needs down to a sixteenth, because else nobody might lead. What this node only learns ends at twice the bound,
 * so that other regions' writes do not stop this region's.
 */
public final class DiskSpace {
    /** Each time that a leader's disk hangs its groups take no writes for seconds, so it must not be often. */
    private static final long LATELY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** More than a disk takes in a second. */
    private static final long AMPLE_BYTES = 16L << 30;

    // Looked up once: for that the JDK reads the whole table of mounts.
    private final FileStore disk;
    private final long freeBytesMin;
    private final AtomicLong snapshotBytes = new AtomicLong();
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile boolean isFull;
    private volatile boolean isHanging;
    // When the disk last worked again, or began to hang; 0 for never.
    private volatile long hungNanos;

    public DiskSpace(Path directory, long freeBytesMin) throws IOException {
        this.disk = Files.getFileStore(directory);
        this.freeBytesMin = freeBytesMin;
    }

    public void look() throws IOException {
        freeBytes = disk.getUsableSpace();
        isFull = isFull ? isShort() : isLow();
    }

    /** Bytes left, as seen at the last look. */
    public long freeBytes() {
        return freeBytes;
    }

    /** Notes that snapshots being saved take so many bytes more; less once they have replaced older ones. */
    public void saving(long bytes) {
        snapshotBytes.addAndGet(bytes);
    }

    /** Whether a snapshot is being saved: much of the space that it takes will soon be free again. */
    public boolean isSaving() {
        return snapshotBytes.get() > 0;
    }

    /** Whether there is too little for writes; a snapshot that is being saved does not stop them. */
    public boolean isLow() {
        return freeBytes < freeBytesMin - Math.min(snapshotBytes.get(), freeBytesMin / 2);
    }

    /** Whether there is too little even for the entries that remove something. */
    public boolean isExhausted() {
        return freeBytes < freeBytesMin / 2;
    }

    /**
     * Whether the node had better not lead: from the moment it is low until there is much more, so that leadership does
     * not go to and fro.
     */
    public boolean isFull() {
        return isFull;
    }

    /** Notes whether the disk hangs: a write to it has been under way for seconds. */
    public void hangs(boolean whether) {
        hungNanos = System.nanoTime() | 1;
        isHanging = whether;
    }

    /** Whether the disk hangs: then the node can take no writes, however much space there is. */
    public boolean isHanging() {
        return isHanging;
    }

    /** Whether the disk hangs now, or did in the last ten minutes: the node had better not lead then either. */
    public boolean hasHungLately(long nowNanos) {
        long hung = hungNanos;
        return isHanging || (hung != 0 && nowNanos - hung < LATELY_NANOS);
    }

    /** Whether the log is to be kept short, so that there goes on being space for writes. */
    public boolean isShort() {
        return !hadRoomToLearn(0);
    }

    /** Whether there is so much space that the next look has a second's time. */
    public boolean isAmple() {
        return hadRoomToLearn(AMPLE_BYTES);
    }

    /** Whether there is room for a snapshot that takes so many bytes more. */
    public boolean hasRoomForSnapshot(long bytes) throws IOException {
        look();
        return freeBytes - bytes >= freeBytesMin / 8 * 3;
    }

    /** Whether a replica may take so many bytes of entries from its group's leader. */
    public boolean hasRoomForEntries(long bytes, boolean isVoter) throws IOException {
        if (isShort()) {
            look();
        }
        return hadRoomForEntries(bytes, isVoter);
    }

    /** Like {@link #hasRoomForEntries}, but as seen at the last look. */
    public boolean hadRoomForEntries(long bytes, boolean isVoter) {
        // 64 MiB by default: 32 MiB of entries may be on their way to the disk, and as much again is a margin.
        return isVoter ? freeBytes - bytes >= freeBytesMin / 4 : hadRoomToLearn(bytes);
    }

    private boolean hadRoomToLearn(long bytes) {
        return freeBytes - bytes >= 2 * freeBytesMin;
    }

    /**
     * Whether a voter may take entries without which its group has no leader, as seen at the last look: the first entry
     * of a term, and what the voter has refused before it.
     *
     * @param bytes that of these entries, with those before them that may not be on the disk yet
     */
    public boolean hadRoomForNewLeader(long bytes) {
        // 16 MiB by default: for votes, and for the zeros that each log writes ahead. Twice the entries is a margin.
        return freeBytes - 2 * bytes >= freeBytesMin / 16;
    }

    /** Whether a replica may take a snapshot of this size from its group's leader. */
    public boolean hasRoomForSent(long bytes, boolean isVoter) throws IOException {
        look();
        return isVoter ? hadRoomFor(bytes) : hadRoomToLearn(bytes);
    }

    /** Whether a file of this size may be written without taking the space that writes need, as of the last look. */
    public boolean hadRoomFor(long bytes) {
        return freeBytes - bytes >= freeBytesMin;
    }
}
