// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.DatabaseMap;
import io.meridian.engine.DueHeap;
import io.meridian.engine.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The databases that have keys in a group, indexed so that neither an entry nor a periodic task visits all of them.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock. Counters may also be read without it.
 */
public final class Databases {
    /** About how many databases a periodic task visits at a time. */
    public static final int SLICE = 64;

    final DatabaseMap<DatabaseKeys> byId = new DatabaseMap<>();

    /** The databases in which a key or a hash field has an expiry. */
    final DueHeap<DatabaseKeys> expiring = new DueHeap<>();

    // In no particular order, which differs between replicas.
    private final List<DatabaseKeys> resident = new ArrayList<>();
    private final MemoryAccount memory;
    private long size;

    Databases(MemoryAccount memory) {
        this.memory = memory;
    }

    @Nullable
    DatabaseKeys find(int id) {
        return byId.get(id);
    }

    DatabaseKeys findOrAdd(int id) {
        DatabaseKeys database = byId.get(id);
        if (database == null) {
            database = new DatabaseKeys(id, this);
            byId.put(id, database);
            database.listedAt = resident.size();
            resident.add(database);
        }
        return database;
    }

    /** Forgets a database that has no table left. */
    void remove(DatabaseKeys database) {
        var _ = byId.remove(database.id);
        DatabaseKeys last = resident.removeLast();
        if (last != database) {
            last.listedAt = database.listedAt;
            resident.set(last.listedAt, last);
        }
    }

    void count(long moreKeys, long moreBytes) {
        size += moreKeys;
        memory.add(moreBytes);
    }

    /** The number of keys in all databases, including expired ones. */
    long size() {
        return size;
    }

    /** Visits the ids of all databases that may have keys, in ascending order. Needs no lock. */
    public void forEach(IntConsumer action) {
        byId.forEach((_, id) -> action.accept(id));
    }

    /**
     * Visits the ids of the next {@link #SLICE} databases that are in memory. A round of such calls misses a database
     * only if another one is removed meanwhile.
     *
     * @param from 0 to start a round, or the result of the previous call
     * @return 0 at the end of the round
     */
    public int forEachInSlice(int from, IntConsumer action) {
        int to = Math.min(from + SLICE, resident.size());
        for (int position = from; position < to; position++) {
            action.accept(resident.get(position).id);
        }
        return to < resident.size() ? to : 0;
    }

    /**
     * Refreshes one part of the access stamps before their clock wraps around. Among many databases, each gets a larger
     * share less often.
     *
     * @param part the part to refresh, from 0; each must be refreshed once an hour
     * @param parts the number of parts
     */
    public void refreshAccessStamps(int part, int parts) {
        int stride = Math.clamp(Math.ceilDiv(resident.size(), SLICE), 1, parts);
        long from = part < stride ? 0 : KeyTable.TAG_END * part / parts;
        long to = KeyTable.TAG_END * Math.min(parts, part + stride) / parts;
        for (int position = part % stride; position < resident.size(); position += stride) {
            for (NumberedKeys keys : resident.get(position).numbered) {
                if (keys != null) {
                    keys.table.refreshStamps(from, to, keys.stamps);
                }
            }
        }
    }
}
