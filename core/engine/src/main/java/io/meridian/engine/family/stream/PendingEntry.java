// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Accessors for a pending entry, stored as one immutable array: ID, delivery time, delivery count and consumer.
 *
 * <p>An entry released with XNACK has no consumer, and its time is a negative number that orders it among released
 * entries.
 */
final class PendingEntry {
    /** The consumer number of an unowned entry. */
    static final int NO_CONSUMER = -1;
    /** The time of the first released entry. */
    static final long FIRST_RELEASED = Long.MIN_VALUE;

    /** The heap size of one such array. */
    static final int BYTES = 48;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int NUMBER = 8;
    private static final int MILLIS = 16;
    private static final int DELIVERY_COUNT = 24;
    private static final int CONSUMER = 32;

    private PendingEntry() {}

    /**
     * @param millis the last delivery time, in group time
     * @param deliveryCount the delivery count
     * @param consumer the owner's number, or {@link #NO_CONSUMER}
     */
    static byte[] of(StreamId id, long millis, long deliveryCount, int consumer) {
        byte[] pending = new byte[CONSUMER + Integer.BYTES];
        LONG.set(pending, 0, id.millis());
        LONG.set(pending, NUMBER, id.number());
        LONG.set(pending, MILLIS, millis);
        LONG.set(pending, DELIVERY_COUNT, deliveryCount);
        INT.set(pending, CONSUMER, consumer);
        return pending;
    }

    static StreamId id(byte[] pending) {
        return new StreamId((long) LONG.get(pending, 0), (long) LONG.get(pending, NUMBER));
    }

    static long millis(byte[] pending) {
        return (long) LONG.get(pending, MILLIS);
    }

    static long deliveryCount(byte[] pending) {
        return (long) LONG.get(pending, DELIVERY_COUNT);
    }

    static int consumer(byte[] pending) {
        return (int) INT.get(pending, CONSUMER);
    }

    static boolean isUnowned(byte[] pending) {
        return consumer(pending) == NO_CONSUMER;
    }

    /** The delivery count after one more delivery. */
    static long nextDeliveryCount(byte[] pending) {
        long deliveryCount = deliveryCount(pending);
        return deliveryCount == Long.MAX_VALUE ? deliveryCount : deliveryCount + 1;
    }

    /** Whether an entry has been idle long enough to be claimed. A minimum of 0 matches all entries. */
    static boolean isIdle(byte[] pending, long idleMin, long nowMillis) {
        return idleMin == 0 || isUnowned(pending) || nowMillis - millis(pending) >= idleMin;
    }

    /** Whether one entry precedes another by ID. */
    static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, 0, MILLIS, other, 0, MILLIS) < 0;
    }

    /** Whether one entry was delivered before another. Unowned entries come first, and ties are ordered by ID. */
    static boolean isOlder(byte[] one, byte[] other) {
        int order = Long.compare(millis(one), millis(other));
        return order != 0 ? order < 0 : isBefore(one, other);
    }

    static boolean hasIdOf(byte[] one, byte[] other) {
        return Arrays.equals(one, 0, MILLIS, other, 0, MILLIS);
    }
}
