// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.FeatureLevels;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntSupplier;

/**
 * Assigns the leader epochs of a group's topics. Replicated; used under the group's lock.
 *
 * <p>A database's leader epoch rises whenever its offsets may be used again. The lost history may have raised it too,
 * and has left no trace of that. New epochs are therefore taken from the agreed wall clock, in seconds.
 */
public final class LeaderEpochs implements DatabasePart {
    private static final int TAG = 31;
    private static final PartSpec SPEC = PartSpec.of("leader epochs", PartSpec.Scope.GROUP, TAG);

    /** The start of 2025. Kafka's 31 bits then last until 2093. */
    private static final long ORIGIN_SECOND = 1_735_689_600;

    /** Leaves room to count on if the clock has once been far ahead. */
    private static final int TIMED_MAX = Integer.MAX_VALUE - (1 << 24);

    // The databases that a move has brought in since the floor was raised. They have lost nothing in this group, and a
    // higher epoch would fence their transactional producers.
    private final SortedSet<Integer> arrived = new TreeSet<>();
    private final IntSupplier featureLevel;
    private long groupEpoch;
    private int floor;
    private int highest;

    LeaderEpochs(IntSupplier featureLevel) {
        this.featureLevel = featureLevel;
    }

    /** The number of the group's epoch as of the last {@link #groupHistoryChanged}; 0 before any failover. */
    public long groupEpoch() {
        return groupEpoch;
    }

    /** The lowest leader epoch of a database. It rises without a write to the database, which may be asleep. */
    public int floorOf(int database) {
        return arrived.isEmpty() || !arrived.contains(database) ? floor : 0;
    }

    /** Raises the leader epoch of all databases, because the group continues from a failover or a backup. */
    @Override
    public void groupHistoryChanged(long newGroupEpoch, long wallSecond) {
        if (featureLevel.getAsInt() >= FeatureLevels.LEVEL_3) {
            groupEpoch = newGroupEpoch;
            floor = next(0, wallSecond);
            arrived.clear();
        }
    }

    /** Returns a new epoch for one database, above its current one and all that the group has had. */
    public int next(int current, long wallSecond) {
        highest = Math.max(Math.max(highest, current) + 1, Math.clamp(wallSecond - ORIGIN_SECOND, 0, TIMED_MAX));
        return highest;
    }

    /** Records that a database's topics are arriving from another group, with this epoch. */
    public void receive(int database, int epoch) {
        highest = Math.max(highest, epoch);
        if (floor > 0) {
            arrived.add(database);
        }
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    /** Writes {@code groupEpoch:varint floor:varint highest:varint count:varint database:varint*}. */
    @Override
    public void freeze(SnapshotItems out) {
        if (highest != 0) {
            ByteWriter item = new ByteWriter(32);
            item.varint(groupEpoch);
            item.varint(floor);
            item.varint(highest);
            item.varint(arrived.size());
            arrived.forEach(item::varint);
            out.add(TAG, 0, to -> to.raw(item.array(), 0, item.length()));
        }
    }

    /** The epoch of a database's topics moves in their rows. */
    @Override
    public void send(OutboundMove move, MoveItems out) {}

    @Override
    public void drop(int database) {}

    @Override
    public void load(int tag, int database, ByteReader in) {
        groupEpoch = in.varint();
        floor = (int) in.varint();
        highest = (int) in.varint();
        for (int left = in.count(); left > 0; left--) {
            arrived.add((int) in.varint());
        }
    }
}
