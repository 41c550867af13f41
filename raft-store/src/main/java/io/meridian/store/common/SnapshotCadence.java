// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

/**
 * How much log a replica accumulates after its last snapshot before it saves the next.
 *
 * <p>A snapshot writes the whole state. Taking one whenever the log reaches a fixed share of the state keeps write
 * amplification constant however large the state is: two bytes per byte of log if the share is a half.
 *
 * @param logBytesMin less log never triggers a snapshot, however small the state
 * @param logBytesMax more log always does, however large the state
 * @param logPercent the log size that triggers one, in percent of the last snapshot
 * @param intervalMillis the time after which any entry since the last snapshot triggers the next
 * @param retainedBytesMin this much log may be kept for other regions and the archive, however small the state; 0 keeps
 *     none
 */
public record SnapshotCadence(
        long logBytesMin, long logBytesMax, int logPercent, long intervalMillis, long retainedBytesMin) {
    /**
     * Limit (storage): Log since the last snapshot | {raft.snapshot-log-percent} percent of the snapshot's size,
     * between {raft.snapshot-log-bytes} and {raft.snapshot-log-bytes-max}. While another replica needs it,
     * {NEEDED_TIMES} times the larger of that and the snapshot | A new snapshot is taken
     *
     * <p>The factor by which the log may grow further while another replica needs it. A link faster than the write rate
     * transfers a snapshot before the log has grown by its size; the log may be full when the transfer starts, and
     * loading takes time too.
     */
    private static final int NEEDED_TIMES = 3;

    /** Less log is not worth a snapshot on any disk: one log segment is this large. */
    private static final long SHORT_LOG_BYTES = 16 << 20;

    /** Records of topics replay at the speed of the disk, so this many times more of them may wait for a snapshot. */
    private static final int RECORD_TIMES = 8;

    public SnapshotCadence {
        if (logBytesMin < 1 || logBytesMax < logBytesMin || logPercent < 0 || intervalMillis < 1) {
            throw new IllegalArgumentException("out of range or inconsistent: " + logBytesMin + " to " + logBytesMax
                    + " bytes, " + logPercent + " %, " + intervalMillis + " ms");
        }
    }

    /** A cadence that retains no more log for other regions than for a lagging replica. */
    public SnapshotCadence(long logBytesMin, long logBytesMax, int logPercent, long intervalMillis) {
        this(logBytesMin, logBytesMax, logPercent, intervalMillis, 1);
    }

    /** The most log that is kept for other regions and the archive, given the size of the last snapshot. */
    public long retainedBytes(long snapshotBytes) {
        return Math.max(retainedBytesMin, neededLogBytes(snapshotBytes));
    }

    /** The log size at which the next snapshot is due, given the size of the last one. */
    public long logBytes(long snapshotBytes) {
        return Math.clamp(snapshotBytes / 100 * logPercent, logBytesMin, logBytesMax);
    }

    /**
     * How much of {@link #logBytes} this many bytes of records count for. They count for less only where the size of
     * the state sets the threshold, or a busy topic would have a large keyspace written constantly.
     */
    public long weightOfRecords(long recordBytes, long snapshotBytes) {
        long threshold = Math.clamp(snapshotBytes / 100 * logPercent * RECORD_TIMES, logBytesMin, logBytesMax);
        return (long) (recordBytes * ((double) logBytes(snapshotBytes) / threshold));
    }

    /** Like {@link #logBytes} when disk space is short: the minimum is lower, but the ratio to the state stays. */
    public long shortLogBytes(long snapshotBytes) {
        return Math.clamp(snapshotBytes / 100 * logPercent, Math.min(SHORT_LOG_BYTES, logBytesMin), logBytesMax);
    }

    /** The log size at which a snapshot is due even though another replica needs the log that it compacts. */
    public long neededLogBytes(long snapshotBytes) {
        return NEEDED_TIMES * Math.max(logBytes(snapshotBytes), snapshotBytes);
    }
}
