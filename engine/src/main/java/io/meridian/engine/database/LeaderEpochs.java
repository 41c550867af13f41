// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;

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

    private long groupEpoch;
    private int floor;
    private int highest;

    /** The number of the group's epoch as of the last {@link #raiseAll}; 0 unless it has been failed over. */
    public long groupEpoch() {
        return groupEpoch;
    }

    /** The lowest leader epoch of the group's databases. It applies to sleeping ones too, without a write to them. */
    public int floor() {
        return floor;
    }

    /** Raises the leader epoch of all databases, because the group continues from a failover or a backup. */
    public void raiseAll(long newGroupEpoch, long wallSecond) {
        groupEpoch = newGroupEpoch;
        floor = next(0, wallSecond);
    }

    /** Returns a new epoch for one database, above its current one and all that the group has had. */
    public int next(int current, long wallSecond) {
        observe(current);
        highest = Math.max(highest + 1, Math.clamp(wallSecond - ORIGIN_SECOND, 0, TIMED_MAX));
        return highest;
    }

    /** Records the epoch of a database that comes from another group. */
    public void observe(int epoch) {
        highest = Math.max(highest, epoch);
    }

    public boolean isInitial() {
        return highest == 0;
    }

    public LeaderEpochs copy() {
        LeaderEpochs copy = new LeaderEpochs();
        copy.groupEpoch = groupEpoch;
        copy.floor = floor;
        copy.highest = highest;
        return copy;
    }

    /** Appends {@code groupEpoch:varint floor:varint highest:varint}. */
    public void writeTo(ByteWriter out) {
        out.varint(groupEpoch);
        out.varint(floor);
        out.varint(highest);
    }

    public void readFrom(ByteReader in) {
        groupEpoch = in.varint();
        floor = (int) in.varint();
        highest = (int) in.varint();
    }
}
