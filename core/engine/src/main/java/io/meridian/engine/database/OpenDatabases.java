// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.memory.MemoryAccount;
import java.util.BitSet;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The managed databases that are open in a group, and the ids that it has dropped, at one bit each.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class OpenDatabases {
    /**
     * The id that the catalog's own commands carry; no database has it. Configured databases have lower ids and need no
     * opening, and created ones have higher ids.
     */
    public static final int SYSTEM_ID = 1 << 16;

    /** The pseudo-key that is reported when a database is opened, updated or dropped. */
    public static final Bytes CHANGED = Bytes.of("copies");

    private final MemoryAccount memory;
    private final DatabaseMap<DatabaseCopy> copies = new DatabaseMap<>();
    // The ids in the map, which cannot be iterated from a given id.
    private final BitSet open = new BitSet(0);
    private final BitSet dropped = new BitSet(0);

    /** @param memory is charged for the copies */
    public OpenDatabases(MemoryAccount memory) {
        this.memory = memory;
    }

    /** The group's copy of a database's record; null unless the database is managed and open here. */
    public @Nullable DatabaseCopy find(int id) {
        return copies.get(id);
    }

    /** Whether a database's tokens are of a later generation than this; false for a negative one. */
    public boolean isRotatedSince(int id, long tokenGeneration) {
        DatabaseCopy copy = tokenGeneration < 0 ? null : copies.get(id);
        return copy != null && copy.tokenGeneration() > tokenGeneration;
    }

    public boolean isDropped(int id) {
        return id >= 0 && dropped.get(id);
    }

    /** Whether the group applies writes to this id. */
    public boolean isWritable(int id) {
        return id <= SYSTEM_ID ? !isDropped(id) : open.get(id);
    }

    /** The lowest id from this one that is open or dropped; -1 if there is none. */
    public int nextKnown(int from) {
        int nextOpen = open.nextSetBit(from);
        // Do not search beyond the next open id: most groups have far more open databases than dropped ones.
        int nextDropped = nextOpen == from ? -1 : dropped.nextSetBit(from);
        return nextOpen < 0 || nextDropped < 0 ? Math.max(nextOpen, nextDropped) : Math.min(nextOpen, nextDropped);
    }

    /** Visits the open databases in order of id. */
    public void forEach(ObjIntConsumer<DatabaseCopy> action) {
        copies.forEach(action);
    }

    /** A copy of the dropped ids. */
    public BitSet dropped() {
        // Unlike clone, this does not modify the set, which other readers share.
        return dropped.get(0, dropped.length());
    }

    public void put(int id, DatabaseCopy copy) {
        close(id);
        copies.put(id, copy);
        open.set(id);
        memory.add(copy.memoryBytes());
    }

    /** Forgets a database's copy; it can be opened again. */
    public void close(int id) {
        DatabaseCopy old = copies.remove(id);
        if (old != null) {
            open.clear(id);
            memory.add(-old.memoryBytes());
        }
    }

    /** Forgets a database's copy for good. */
    public void drop(int id) {
        close(id);
        dropped.set(id);
    }

    /** Writes a set of ids as {@code (skipped:varint length:varint)* 0 0}. */
    public static void write(BitSet ids, ByteWriter out) {
        int end = 0;
        for (int start = ids.nextSetBit(0); start >= 0; start = ids.nextSetBit(end)) {
            out.varint(start - end);
            end = ids.nextClearBit(start);
            out.varint(end - start);
        }
        out.varint(0);
        out.varint(0);
    }

    /** Loads the dropped ids that {@link #write} wrote. */
    public void readDropped(ByteReader in) {
        long end = 0;
        while (true) {
            long start = end + in.varint();
            end = start + in.varint();
            if (end == start) {
                return;
            }
            if (start < 0 || end < start || end > DatabaseMap.IDS_MAX) {
                throw new CorruptBytesException("no database has the id " + end);
            }
            dropped.set((int) start, (int) end);
        }
    }
}
