// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import io.meridian.failpoint.Failpoint;
import io.meridian.failpoint.Failpoints;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the free space for a node's files, so that writes stop before the log becomes unwritable. Thread-safe.
 *
 * <p>The last space is reserved for work that frees space. Below the write threshold a leader accepts only removals,
 * and below half of it nothing. A snapshot may use part of that half, because the older log and snapshot are deleted
 * afterwards. A voter accepts entries down to a quarter, because a removal needs a majority, and a new leader's entries
 * down to a sixteenth, because otherwise there might be no leader. Learners stop at twice the threshold, so that other
 * regions' writes do not stop this region's.
 */
public final class DiskSpace {
    /**
     * How long a hang is remembered. Each hang of a leader's disk stops its groups' writes for seconds, so it must not
     * recur often.
     */
    private static final long RECENTLY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** More than a disk can write in a second. */
    private static final long AMPLE_BYTES = 16L << 30;

    /** A write of this size is worth a look at the free space. */
    private static final long LARGE_WRITE_BYTES = 256 << 10;

    // Looked up once, because the JDK reads the whole mount table for it.
    private final FileStore disk;
    private final long freeBytesMin;
    private final Failpoints failpoints;
    private final AtomicLong snapshotBytes = new AtomicLong();
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicLong replayBytes = new AtomicLong();
    private final AtomicLong unmeasuredBytes = new AtomicLong();
    private final AtomicInteger stalledReplicas = new AtomicInteger();
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile boolean isFull;
    private volatile boolean isHanging;
    // When the disk last started or stopped hanging; 0 if never.
    private volatile long hungNanos;

    public DiskSpace(Path directory, long freeBytesMin) throws IOException {
        this(directory, freeBytesMin, new Failpoints());
    }

    public DiskSpace(Path directory, long freeBytesMin, Failpoints failpoints) throws IOException {
        this.failpoints = failpoints;
        this.disk = Files.getFileStore(directory);
        this.freeBytesMin = freeBytesMin;
    }

    public void refresh() throws IOException {
        freeBytes = measure();
        isFull = isFull ? isShort() : isLow();
    }

    private long measure() throws IOException {
        if (failpoints.reach(Failpoint.DISK_EXHAUSTED)) {
            return freeBytesMin / 3;
        }
        return failpoints.reach(Failpoint.DISK_LOW) ? freeBytesMin / 3 * 2 : disk.getUsableSpace();
    }

    /** The free bytes as of the last refresh. */
    public long freeBytes() {
        return freeBytes;
    }

    /** Adds to the bytes used by snapshots in progress; negative once they have replaced older ones. */
    public void saving(long bytes) {
        snapshotBytes.addAndGet(bytes);
    }

    /** Adds to the space that accepted entries will take when they are applied. No further entry may use it. */
    public void reserve(long bytes) {
        reservedBytes.addAndGet(bytes);
    }

    /** Adds to the bytes of records that a restart would write to segments again. */
    public void countReplayBytes(long change) {
        replayBytes.addAndGet(change);
    }

    /**
     * Whether a restart could write the records of all replicas' logs again. Those that were deleted since have given
     * their space to others. They count twice, because more follow while a snapshot is saved.
     */
    public boolean hadSpaceForReplay() {
        return hadSpaceFor(2 * replayBytes.get());
    }

    /** Whether a snapshot is being saved, so that much of its space will soon be free again. */
    public boolean isSaving() {
        return snapshotBytes.get() > 0;
    }

    /** Whether there is too little space for writes. A snapshot in progress does not stop them. */
    public boolean isLow() {
        return freeBytes < freeBytesMin - Math.min(snapshotBytes.get(), freeBytesMin / 2);
    }

    /** Whether there is too little space even for entries that remove data. */
    public boolean isExhausted() {
        return freeBytes < freeBytesMin / 2;
    }

    /**
     * Whether the node should not lead: from when space is low until there is much more, so that leadership does not
     * flap, and while a replica cannot apply its log for lack of space.
     */
    public boolean isFull() {
        return isFull || stalledReplicas.get() > 0;
    }

    /** Adds to the number of replicas that cannot apply their logs for lack of space. */
    public void countStalledReplicas(int change) {
        stalledReplicas.addAndGet(change);
    }

    /** Records whether the disk hangs, meaning that a write has been in progress for seconds. */
    public void setHanging(boolean isHung, long nowNanos) {
        hungNanos = nowNanos | 1;
        isHanging = isHung;
    }

    /** Whether the disk hangs, in which case the node cannot accept writes however much space there is. */
    public boolean isHanging() {
        return isHanging;
    }

    /** Whether the disk hangs or did in the last ten minutes; the node should not lead then either. */
    public boolean hasHungRecently(long nowNanos) {
        long hung = hungNanos;
        return isHanging || (hung != 0 && nowNanos - hung < RECENTLY_NANOS);
    }

    /** Whether the log should be kept short to preserve space for writes. */
    public boolean isShort() {
        return !hadSpaceAsLearner(0);
    }

    /** Whether there is so much space that the next refresh can wait a second. */
    public boolean isAmple() {
        return hadSpaceAsLearner(AMPLE_BYTES);
    }

    /** Whether this many more bytes of a snapshot fit. */
    public boolean hasSpaceForSnapshot(long bytes) throws IOException {
        refresh();
        return freeBytes - bytes >= freeBytesMin / 8 * 3;
    }

    /**
     * How much a compaction may copy, as of the last refresh. It may use the space for work that frees space, but
     * leaves enough for removals, and for the snapshot after which the old files are deleted.
     */
    public long roomToCompact(long nextSnapshotBytes) {
        return freeBytes - Math.clamp(freeBytesMin / 8 * 3 + nextSnapshotBytes, freeBytesMin / 2, freeBytesMin);
    }

    /** Whether a file fits without which a replica cannot apply its log. Only the space to elect a leader is left. */
    public boolean hasSpaceAsLastResort(long bytes) throws IOException {
        refresh();
        return bytesMissingAsLastResort(bytes) == 0;
    }

    /** How much more space such a file needs, as of the last refresh. */
    public long bytesMissingAsLastResort(long bytes) {
        return Math.max(0, bytes + freeBytesMin / 8 - freeBytes);
    }

    /**
     * Whether records fit without getting near any threshold, so that all replicas of the node go on accepting entries.
     * Cheap enough for each write to a segment.
     */
    public boolean hasSpareSpaceFor(long bytes) throws IOException {
        if (unmeasuredBytes.addAndGet(bytes) >= LARGE_WRITE_BYTES) {
            unmeasuredBytes.set(0);
            refresh();
        }
        return freeBytes - bytes >= 2 * freeBytesMin + freeBytesMin / 4;
    }

    /** Whether a replica may accept this many bytes of entries from its leader. */
    public boolean hasSpaceForEntries(long bytes, boolean isVoter) throws IOException {
        if (isShort()) {
            refresh();
        }
        return hadSpaceForEntries(bytes, isVoter);
    }

    /** Like {@link #hasSpaceForEntries}, but as of the last refresh. */
    public boolean hadSpaceForEntries(long bytes, boolean isVoter) {
        // 64 MiB by default: 32 MiB of entries may be on their way to the disk, and the rest is a margin.
        return isVoter ? freeBytes - reservedBytes.get() - bytes >= freeBytesMin / 4 : hadSpaceAsLearner(bytes);
    }

    private boolean hadSpaceAsLearner(long bytes) {
        return bytesMissingAsLearner(bytes) == 0;
    }

    /** How much more space a learner needs to accept this many bytes, as of the last refresh. */
    public long bytesMissingAsLearner(long bytes) {
        return Math.max(0, 2 * freeBytesMin + reservedBytes.get() + bytes - freeBytes);
    }

    /** How much a learner frees beyond what it needs, so that it does not stop again at its next entry. */
    public long learnerMarginBytes() {
        return freeBytesMin / 8;
    }

    /**
     * Whether, as of the last refresh, a voter may accept entries that its group needs to get a leader: a term's first
     * entry, and those that the voter rejected before it.
     *
     * @param bytes the size of these entries, plus earlier ones that may not be on disk yet
     */
    public boolean hadSpaceForNewLeader(long bytes) {
        // 16 MiB by default, for votes and for the zeros that each log preallocates. Doubling the entries is a margin.
        return freeBytes - 2 * bytes >= freeBytesMin / 16;
    }

    /** Whether a replica may accept a snapshot of this size from its leader. */
    public boolean hasSpaceToReceive(long bytes, boolean isVoter) throws IOException {
        refresh();
        return isVoter ? hadSpaceFor(bytes) : hadSpaceAsLearner(bytes);
    }

    /** Whether, as of the last refresh, a file of this size fits without using the space that writes need. */
    public boolean hadSpaceFor(long bytes) {
        return freeBytes - bytes >= freeBytesMin;
    }
}
