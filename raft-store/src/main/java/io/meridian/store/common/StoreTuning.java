// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import io.meridian.engine.Threshold;

/**
 * The limits and timeouts of a node's replicas.
 *
 * @param electionTimeoutMillis a follower that hears nothing from its leader for this long starts an election
 * @param entriesInFlightMax entries per group that are proposed and not yet applied; further batches queue
 *     meanwhile
 * @param waitingBytesMax batches are rejected once this many bytes are pending; the last one admitted may exceed it
 * @param entryDeadlineMillis an entry that JRaft never completes fails as unknown after this time
 * @param readDeadlineMillis an unconfirmed linearizable read fails after this time
 * @param snapshots when a replica saves its next snapshot
 * @param freeBytesMin writes are refused while the disk has less free space
 * @param memoryBytesMax commands that allocate are refused if the keys and values of all groups would exceed this;
 *     {@code Store.memoryRules} changes it at run time
 * @param tickMillis how often deadlines, expiry and staleness are checked, and the disk when needed
 */
public record StoreTuning(
        int electionTimeoutMillis,
        int entriesInFlightMax,
        long waitingBytesMax,
        long entryDeadlineMillis,
        long readDeadlineMillis,
        SnapshotCadence snapshots,
        long freeBytesMin,
        long memoryBytesMax,
        int tickMillis) {
    /**
     * Limit (waiting): Log entries in flight, per group | {ENTRIES_IN_FLIGHT_MAX} | Batches queue for the next entry
     */
    private static final int ENTRIES_IN_FLIGHT_MAX = 2;

    private static final Threshold WAITING_BYTES = new Threshold("admitted bytes", 96 << 20, 4 << 10);

    private static final long MIB = 1L << 20;

    public StoreTuning {
        if (electionTimeoutMillis < 100
                || entriesInFlightMax < 1
                || waitingBytesMax < 1
                || entryDeadlineMillis < electionTimeoutMillis
                || readDeadlineMillis < 1
                || freeBytesMin < 0
                || memoryBytesMax < 0
                || tickMillis < 10) {
            throw new IllegalArgumentException("out of range or inconsistent: " + this);
        }
    }

    /** The tuning for the operator's settings, with defaults for everything else. */
    public static StoreTuning of(int electionTimeoutMillis, SnapshotCadence snapshots) {
        return new StoreTuning(
                electionTimeoutMillis,
                ENTRIES_IN_FLIGHT_MAX,
                WAITING_BYTES.get(),
                15_000,
                5_000,
                snapshots,
                256 * MIB,
                Long.MAX_VALUE,
                100);
    }

    public StoreTuning withElectionTimeoutMillis(int millis) {
        return new StoreTuning(
                millis,
                entriesInFlightMax,
                waitingBytesMax,
                entryDeadlineMillis,
                readDeadlineMillis,
                snapshots,
                freeBytesMin,
                memoryBytesMax,
                tickMillis);
    }

    public StoreTuning withEntriesInFlightMax(int entries) {
        return new StoreTuning(
                electionTimeoutMillis,
                entries,
                waitingBytesMax,
                entryDeadlineMillis,
                readDeadlineMillis,
                snapshots,
                freeBytesMin,
                memoryBytesMax,
                tickMillis);
    }

    public StoreTuning withWaitingBytes(long max) {
        return new StoreTuning(
                electionTimeoutMillis,
                entriesInFlightMax,
                max,
                entryDeadlineMillis,
                readDeadlineMillis,
                snapshots,
                freeBytesMin,
                memoryBytesMax,
                tickMillis);
    }

    public StoreTuning withSnapshots(SnapshotCadence cadence) {
        return new StoreTuning(
                electionTimeoutMillis,
                entriesInFlightMax,
                waitingBytesMax,
                entryDeadlineMillis,
                readDeadlineMillis,
                cadence,
                freeBytesMin,
                memoryBytesMax,
                tickMillis);
    }

    public StoreTuning withFreeBytesMin(long bytes) {
        return new StoreTuning(
                electionTimeoutMillis,
                entriesInFlightMax,
                waitingBytesMax,
                entryDeadlineMillis,
                readDeadlineMillis,
                snapshots,
                bytes,
                memoryBytesMax,
                tickMillis);
    }

    public StoreTuning withMemoryBytesMax(long bytes) {
        return new StoreTuning(
                electionTimeoutMillis,
                entriesInFlightMax,
                waitingBytesMax,
                entryDeadlineMillis,
                readDeadlineMillis,
                snapshots,
                freeBytesMin,
                bytes,
                tickMillis);
    }
}
