// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import io.meridian.store.files.DiskSpace;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the entries applied since the last snapshot. A restart replays them, so they determine when the next
 * snapshot is due. Thread-safe.
 */
public final class LogSinceSnapshot {
    /**
     * The most log bytes that one microsecond applies. Slower entries, such as scripts, count as correspondingly more
     * log; otherwise every restart could replay half an hour of scripts.
     */
    private static final int BYTES_PER_MICRO = 8;

    private final DiskSpace disk;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong recordBytes = new AtomicLong();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong peakBytes = new AtomicLong();

    /** The counts at the time a snapshot started. */
    public record Counted(long bytes, long recordBytes, long nanos, long peakBytes) {}

    public LogSinceSnapshot(DiskSpace disk) {
        this.disk = disk;
    }

    /**
     * Counts an entry by its size and the CPU time that applying it took.
     *
     * @param entryRecordBytes how much of the entry is records of topics
     * @param memoryBytes the state's size after the entry
     */
    public void add(long entryBytes, long entryRecordBytes, long entryNanos, long memoryBytes) {
        peakBytes.accumulateAndGet(memoryBytes, Math::max);
        bytes.addAndGet(entryBytes);
        nanos.addAndGet(entryNanos);
        if (entryRecordBytes > 0) {
            recordBytes.addAndGet(entryRecordBytes);
            disk.countReplayBytes(entryRecordBytes);
        }
    }

    public long bytes() {
        return bytes.get();
    }

    /** The part of {@link #bytes} that is records of topics, which no snapshot contains. */
    public long recordBytes() {
        return recordBytes.get();
    }

    /** The replay time of these entries, expressed as an equivalent number of log bytes. */
    public long replayCostBytes() {
        return nanos.get() / 1_000 * BYTES_PER_MICRO;
    }

    /** The state's peak memory since the snapshot; replaying the log needs that much again. */
    public long peakBytes() {
        return peakBytes.get();
    }

    /** Restarts counting from a state of the given size, and returns the previous counts. */
    public Counted reset(long memoryBytes) {
        Counted before = new Counted(
                bytes.getAndSet(0), recordBytes.getAndSet(0), nanos.getAndSet(0), peakBytes.getAndSet(memoryBytes));
        disk.countReplayBytes(-before.recordBytes);
        return before;
    }

    /** Adds back the counts of a failed snapshot. */
    public void restore(Counted before) {
        add(before.bytes, before.recordBytes, before.nanos, before.peakBytes);
    }
}
