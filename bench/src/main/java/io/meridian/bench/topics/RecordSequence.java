// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The numbered records of a topic, and the check that they are read back unchanged, once and in order. Records go to
 * the partitions in turn, so a record's number determines its partition, its offset and its value.
 *
 * <p>Only one thread may call {@link #check}; the other methods are thread-safe.
 */
final class RecordSequence {
    static final int VALUE_BYTES = 1024;

    /** A prime, so that the values of a partition differ however many partitions there are. */
    private static final int STARTS = 65_521;

    private static final byte[] RANDOM = new byte[STARTS + VALUE_BYTES];

    static {
        new SplittableRandom(1).nextBytes(RANDOM);
    }

    private final long[] nextOffsets;

    RecordSequence(int partitions) {
        this.nextOffsets = new long[partitions];
    }

    int partitionOf(long number) {
        return (int) (number % nextOffsets.length);
    }

    long offsetOf(long number) {
        return number / nextOffsets.length;
    }

    /** The number, followed by random bytes that depend on it. */
    static byte[] valueOf(long number) {
        int start = (int) (number % STARTS);
        byte[] value = Arrays.copyOfRange(RANDOM, start, start + VALUE_BYTES);
        ByteBuffer.wrap(value).putLong(number);
        return value;
    }

    /** Returns the number of a consumed record; throws IllegalStateException unless it is the partition's next. */
    long check(int partition, long offset, byte[] value) {
        long expected = nextOffsets[partition]++;
        if (offset != expected) {
            throw new IllegalStateException(
                    "partition " + partition + " returned offset " + offset + " instead of " + expected);
        }
        long number = offset * nextOffsets.length + partition;
        int start = (int) (number % STARTS);
        if (value.length != VALUE_BYTES
                || ByteBuffer.wrap(value).getLong() != number
                || !Arrays.equals(value, Long.BYTES, VALUE_BYTES, RANDOM, start + Long.BYTES, start + VALUE_BYTES)) {
            throw new IllegalStateException("partition " + partition + " has a wrong value at offset " + offset);
        }
        return number;
    }
}
