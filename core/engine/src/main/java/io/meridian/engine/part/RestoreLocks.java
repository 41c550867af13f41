// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.database.RestoreLock;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * The {@link RestoreLock} of each database that has had a restore in a group.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class RestoreLocks implements DatabasePart {
    private static final int TAG = 30;
    private static final PartSpec SPEC =
            PartSpec.of("restore lock", PartSpec.Scope.UNTIL_DELETED, TAG).notInDatabaseDigest();

    private final TreeMap<Integer, RestoreLock> byDatabase = new TreeMap<>();
    // Every key access checks it. It has no words while no lock is held.
    private final BitSet held = new BitSet(0);
    private final IntConsumer onChange;

    /** @param onChange is told of a database after {@link #put} */
    RestoreLocks(IntConsumer onChange) {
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

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        byDatabase.forEach((database, lock) -> out.add(TAG, database, lock::writeTo));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        put(LocalPart.checked(database), RestoreLock.readFrom(in));
    }

    /** A lock that is held prevents the switch. */
    @Override
    public void send(OutboundMove move, MoveItems out) {}

    @Override
    public void drop(int database) {
        byDatabase.remove(database);
        held.clear(database);
    }
}
