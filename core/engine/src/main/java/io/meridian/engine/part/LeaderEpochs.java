// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Assigns the leader epochs of a group's topics. Replicated; used under the group's lock.
 *
 * <p>A database's leader epoch rises whenever its offsets may be used again. The lost history may have raised it too,
 * and has left no trace of that. New epochs are therefore taken from the agreed wall clock, in seconds.
 */
public final class LeaderEpochs {
    /** The start of 2025. Kafka's 31 bits then last until 2093. */
    private static final long ORIGIN_SECOND = 1_735_689_600;

    /** Leaves room to count on if the clock has once been far ahead. */
    private static final int TIMED_MAX = Integer.MAX_VALUE - (1 << 24);

    // The databases that a move has brought in since the floor was raised. They have lost nothing in this group, and a
    // higher epoch would fence their transactional producers.
    private final SortedSet<Integer> arrived = new TreeSet<>();
    private long groupEpoch;
    private int floor;
    private int highest;

    /** The number of the group's epoch as of the last {@link #raiseAll}; 0 unless it has been failed over. */
    public long groupEpoch() {
        return groupEpoch;
    }

    /** The lowest leader epoch of a database. It rises without a write to the database, which may be asleep. */
    public int floorOf(int database) {
        return arrived.isEmpty() || !arrived.contains(database) ? floor : 0;
    }

    /** Raises the leader epoch of all databases, because the group continues from a failover or a backup. */
    public void raiseAll(long newGroupEpoch, long wallSecond) {
        groupEpoch = newGroupEpoch;
        floor = next(0, wallSecond);
        arrived.clear();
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

    public boolean isInitial() {
        return highest == 0;
    }

    public LeaderEpochs copy() {
        LeaderEpochs copy = new LeaderEpochs();
        copy.groupEpoch = groupEpoch;
        copy.floor = floor;
        copy.highest = highest;
        copy.arrived.addAll(arrived);
        return copy;
    }

    /** Appends {@code groupEpoch:varint floor:varint highest:varint count:varint database:varint*}. */
    public void writeTo(ByteWriter out) {
        out.varint(groupEpoch);
        out.varint(floor);
        out.varint(highest);
        out.varint(arrived.size());
        arrived.forEach(out::varint);
    }

    public void readFrom(ByteReader in) {
        groupEpoch = in.varint();
        floor = (int) in.varint();
        highest = (int) in.varint();
        for (int left = in.count(); left > 0; left--) {
            arrived.add((int) in.varint());
        }
    }
}
