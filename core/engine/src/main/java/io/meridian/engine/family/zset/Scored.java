// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.Bytes;
import io.meridian.engine.value.FieldTable;
import io.meridian.engine.value.Packed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Accessors for a member and its score in one immutable array: a {@link FieldTable} entry whose value is the score. */
final class Scored {
    private static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private Scored() {}

    static byte[] of(Bytes member, double score) {
        return FieldTable.entryOf(member, bytes(score));
    }

    /** The entry for a member of a stored value; see {@link FieldTable#sharedEntryOf}. */
    static byte[] shared(Bytes member, double score) {
        return FieldTable.sharedEntryOf(member, bytes(score));
    }

    static Bytes bytes(double score) {
        byte[] value = new byte[Double.BYTES];
        write(value, 0, score);
        return Bytes.of(value);
    }

    static Bytes member(byte[] entry) {
        return FieldTable.fieldOf(entry);
    }

    static double score(byte[] entry) {
        return read(entry, entry.length - Double.BYTES);
    }

    static double read(byte[] array, int at) {
        return (double) DOUBLES.get(array, at);
    }

    static void write(byte[] array, int at, double score) {
        DOUBLES.set(array, at, score);
    }

    /** Whether one member precedes another: by score, then by member. */
    static boolean isBefore(Bytes first, double firstScore, Bytes second, double secondScore) {
        return firstScore < secondScore || (firstScore == secondScore && first.compareTo(second) < 0);
    }

    /** Compares members with their scores in the order of {@link #isBefore}. */
    static int compare(Bytes first, double firstScore, Bytes second, double secondScore) {
        // Positive and negative zero are equal.
        return firstScore == secondScore ? first.compareTo(second) : Double.compare(firstScore, secondScore);
    }

    /**
     * Compares entries in the same order. It does not allocate, because a sort compares each entry about twenty times.
     */
    static int compare(byte[] one, byte[] other) {
        double score = score(one);
        double otherScore = score(other);
        return score == otherScore
                ? Arrays.compareUnsigned(
                        one,
                        memberStart(one),
                        one.length - Double.BYTES,
                        other,
                        memberStart(other),
                        other.length - Double.BYTES)
                : Double.compare(score, otherScore);
    }

    private static int memberStart(byte[] entry) {
        return Packed.varintBytes(Packed.readVarint(entry, 0));
    }
}
