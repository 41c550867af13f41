// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/**
 * The {@link RestoreLock} of each database that has had a restore in a group.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class RestoreLocks {
    private final TreeMap<Integer, RestoreLock> byDatabase = new TreeMap<>();
    // Every key access checks it. It has no words while no lock is held.
    private final BitSet held = new BitSet(0);
    private final IntConsumer onChange;

    /** @param onChange is told of a database after {@link #put} */
    public RestoreLocks(IntConsumer onChange) {
        this.onChange = onChange;
    }

    public boolean isHeld(int database) {
        return database >= 0 && held.get(database);
    }

    /** The databases whose locks are held, in order of id. */
    public List<Integer> held() {
        return held.stream().boxed().toList();
    }

    public RestoreLock of(int database) {
        return byDatabase.getOrDefault(database, RestoreLock.NONE);
    }

    /** Only a log entry may call this. */
    public void put(int database, RestoreLock lock) {
        byDatabase.put(database, lock);
        held.set(database, lock.isHeld());
        onChange.accept(database);
    }

    /** Forgets a deleted database. */
    public void remove(int database) {
        byDatabase.remove(database);
        held.clear(database);
    }

    public void forEach(BiConsumer<Integer, RestoreLock> action) {
        byDatabase.forEach(action);
    }
}
