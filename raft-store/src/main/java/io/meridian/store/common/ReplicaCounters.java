// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.notify.UnsavedChanges;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** One replica's statistics since it was opened. Only {@link #unsavedChanges} is ever reset. */
public final class ReplicaCounters {
    public final LongAdder entries = new LongAdder();
    public final LongAdder entryBytes = new LongAdder();
    public final LongAdder proposals = new LongAdder();
    public final LongAdder commands = new LongAdder();
    public final LongAdder refusals = new LongAdder();
    public final LongAdder unknowns = new LongAdder();
    public final LongAdder readIndexes = new LongAdder();
    public final LongAdder fullReadIndexes = new LongAdder();
    public final LongAdder failedReadIndexes = new LongAdder();
    public final LongAdder snapshotsSaved = new LongAdder();
    public final LongAdder snapshotsLoaded = new LongAdder();
    public final LongAdder commitPushes = new LongAdder();
    public final AtomicBoolean hasSnapshotFailed = new AtomicBoolean();
    private final UnsavedChanges unsavedChanges = new UnsavedChanges();
    private final KeyLookups lookups = new KeyLookups();
    private final Histogram batchCommands = new Histogram();
    private final Histogram commitMicros = new Histogram();
    private final Histogram syncMicros = new Histogram();

    /** Counts the keys that a query has looked up. */
    public void countLookups(NumberedView view) {
        lookups.count(view.database(), view.hits(), view.misses());
    }

    public KeyLookups lookups() {
        return lookups;
    }

    /** Key lookups by queries that found the key, excluding reads piggybacked on writes. */
    public long hits() {
        return lookups.hits();
    }

    /** Key lookups by queries that did not find the key. */
    public long misses() {
        return lookups.misses();
    }

    /** Entries applied, in any role. */
    public long entries() {
        return entries.sum();
    }

    /** Bytes of entries applied. */
    public long entryBytes() {
        return entryBytes.sum();
    }

    /** Entries proposed as leader. */
    public long proposals() {
        return proposals.sum();
    }

    /** Commands answered as leader. */
    public long commands() {
        return commands.sum();
    }

    /** Batches that failed as not applied. */
    public long refusals() {
        return refusals.sum();
    }

    /** Batches whose outcome is unknown. */
    public long unknowns() {
        return unknowns.sum();
    }

    /** Rounds for the leader's read index, in any role. */
    public long readIndexes() {
        return readIndexes.sum();
    }

    /** Quorum rounds that fell back to all voters, because a chosen voter did not answer or was in another term. */
    public long fullReadIndexes() {
        return fullReadIndexes.sum();
    }

    public long snapshotsSaved() {
        return snapshotsSaved.sum();
    }

    /** Whether the most recent snapshot could not be written. */
    public boolean hasSnapshotFailed() {
        return hasSnapshotFailed.get();
    }

    public UnsavedChanges unsavedChanges() {
        return unsavedChanges;
    }

    public long snapshotsLoaded() {
        return snapshotsLoaded.sum();
    }

    /** Commit indexes pushed to other replicas ahead of the next heartbeat. */
    public long commitPushes() {
        return commitPushes.sum();
    }

    /** Commands per proposed entry, including piggybacked reads. */
    public Histogram batchCommands() {
        return batchCommands;
    }

    /** Microseconds from proposing an entry to applying it on the leader. */
    public Histogram commitMicros() {
        return commitMicros;
    }

    /** Microseconds per log append, including the sync. */
    public Histogram syncMicros() {
        return syncMicros;
    }
}
