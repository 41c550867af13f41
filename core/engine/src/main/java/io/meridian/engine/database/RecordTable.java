// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.memory.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata group's records: small values by key, which nodes change by compare-and-set and follow by revision. The
 * values are opaque to the engine.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class RecordTable {
    /** The expected revision of a write that applies whatever the key holds. */
    public static final long ANY = -1;

    /** The expected revision of a key that must not exist. */
    public static final long ABSENT = 0;

    /**
     * Limit (catalog): All records | {BYTES_MAX} | A change that adds to them is refused, unless it deletes a database
     * or rotates tokens
     *
     * <p>Every node keeps a copy. Changing it needs a feature level.
     */
    public static final long BYTES_MAX = 128L << 20;

    /** The pseudo-key that is reported for each change; see {@code Effects.catalogChanged}. */
    public static final Bytes CHANGED = Bytes.of("records");

    /**
     * Limit (catalog): Deletions of records that the metadata group remembers | {TOMBSTONES_MAX} | A node that has
     * missed more fetches all records, {RecordFollower.PAGE_BYTES} at a time
     */
    static final int TOMBSTONES_MAX = 4_096;

    private static final int ENTRY_BYTES = 200;

    private static final Reply.Failure FULL = FailureKind.OOM.failure("the cluster's records take more than 128 MiB");

    private final MemoryAccount memory;
    private final TreeMap<Bytes, Entry> byKey = new TreeMap<>();
    // Includes the tombstones.
    private final TreeMap<Long, Entry> byRevision = new TreeMap<>();
    private final Queue<Entry> tombstones = new ArrayDeque<>();
    private long revision;
    private long compactedRevision;
    private long liveBytes;

    /**
     * The last change of a key.
     *
     * @param value null for a deletion
     */
    public record Entry(Bytes key, long revision, @Nullable Bytes value) {
        /** Appends {@code key:bytes revision:varint (0 | 1 value:bytes)}. */
        public void writeTo(ByteWriter out) {
            out.bytes(key);
            out.varint(revision);
            out.u8(value == null ? 0 : 1);
            if (value != null) {
                out.bytes(value);
            }
        }

        public static Entry readFrom(ByteReader in) {
            return new Entry(
                    in.bytes().copy(),
                    in.varint(),
                    in.u8() == 0 ? null : in.bytes().copy());
        }

        private long memoryBytes() {
            return (long) ENTRY_BYTES + key.length() + (value == null ? 0 : value.length());
        }
    }

    /** What a step does to its key. The names of these constants are in log entries. */
    public enum Action {
        CHECK,
        PUT,
        DELETE
    }

    /**
     * One key of an atomic change.
     *
     * @param expected the revision that the key must have, {@link #ABSENT} or {@link #ANY}
     * @param value ignored unless the action is PUT
     */
    public record Step(Action action, Bytes key, long expected, Bytes value) {}

    /**
     * Consecutive changes, oldest first.
     *
     * @param revision the table's current revision
     * @param compactedRevision deletions up to this revision are no longer known
     * @param hasMore whether later changes follow the last entry
     */
    public record Page(long revision, long compactedRevision, boolean hasMore, List<Entry> entries) {
        /** Appends {@code revision:varint compacted:varint hasMore:u8 count:varint entry*}. */
        public void writeTo(ByteWriter out) {
            out.varint(revision);
            out.varint(compactedRevision);
            out.u8(hasMore ? 1 : 0);
            out.varint(entries.size());
            entries.forEach(entry -> entry.writeTo(out));
        }

        public static Page readFrom(ByteReader in) {
            long revision = in.varint();
            long compactedRevision = in.varint();
            boolean hasMore = in.u8() == 1;
            List<Entry> entries = new ArrayList<>();
            for (int left = in.count(); left > 0; left--) {
                entries.add(Entry.readFrom(in));
            }
            return new Page(revision, compactedRevision, hasMore, entries);
        }
    }

    /** @param memory is charged for the records */
    public RecordTable(MemoryAccount memory) {
        this.memory = memory;
    }

    /** The revision of the last change; 0 if there was none. */
    public long revision() {
        return revision;
    }

    /**
     * Applies all steps if every key has its expected revision, and otherwise none. Each changed key gets its own
     * revision. Throws if the records would outgrow their limit.
     *
     * @param mayExceedLimit for a change that is needed to delete something
     */
    public boolean apply(List<Step> steps, boolean mayExceedLimit) {
        long growth = 0;
        for (Step step : steps) {
            Entry old = byKey.get(step.key);
            if (step.expected != ANY && step.expected != (old == null ? ABSENT : old.revision)) {
                return false;
            }
            growth -= step.action == Action.CHECK || old == null ? 0 : old.memoryBytes();
            growth += step.action == Action.PUT ? new Entry(step.key, 0, step.value).memoryBytes() : 0;
        }
        if (growth > 0 && liveBytes + growth > BYTES_MAX && !mayExceedLimit) {
            throw new CommandException(FULL);
        }
        for (Step step : steps) {
            if (step.action == Action.PUT) {
                add(new Entry(step.key.copy(), ++revision, step.value.copy()));
            } else if (step.action == Action.DELETE && byKey.containsKey(step.key)) {
                add(new Entry(step.key.copy(), ++revision, null));
            }
        }
        return true;
    }

    private void add(Entry entry) {
        Entry old = entry.value == null ? byKey.remove(entry.key) : byKey.put(entry.key, entry);
        if (old != null) {
            liveBytes -= old.memoryBytes();
            forget(old);
        }
        byRevision.put(entry.revision, entry);
        memory.add(entry.memoryBytes());
        if (entry.value != null) {
            liveBytes += entry.memoryBytes();
            return;
        }
        tombstones.add(entry);
        if (tombstones.size() > TOMBSTONES_MAX) {
            Entry oldest = tombstones.remove();
            compactedRevision = oldest.revision;
            forget(oldest);
        }
    }

    private void forget(Entry entry) {
        byRevision.remove(entry.revision);
        memory.add(-entry.memoryBytes());
    }

    /** The changes after a revision: at least one if there are any, and no more once they reach the size. */
    public Page changesAfter(long after, long bytesMax) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : byRevision.tailMap(after, false).values()) {
            bytes += entry.memoryBytes();
            if (bytes > bytesMax && !entries.isEmpty()) {
                return new Page(revision, compactedRevision, true, entries);
            }
            entries.add(entry);
        }
        return new Page(revision, compactedRevision, false, entries);
    }

    /** A point-in-time copy of the whole table. */
    public Page frozen() {
        return changesAfter(0, Long.MAX_VALUE);
    }

    /** Loads what {@link #frozen} wrote; the table must still be empty. */
    public void readFrom(ByteReader in) {
        Page all = Page.readFrom(in);
        all.entries.forEach(this::add);
        revision = all.revision;
        compactedRevision = all.compactedRevision;
    }
}
