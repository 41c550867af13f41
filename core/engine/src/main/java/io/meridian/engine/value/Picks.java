// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/** Picks random positions in a dense order, deterministically from the given random numbers. */
public final class Picks {
    /** The limit on picks with repetition; Redis' own limit would let one short command fill any heap. */
    public static final int REPEATED_MAX = 1 << 19;

    private static final Reply.Failure TOO_MANY = Reply.Failure.limit("ERR value is out of range");

    private Picks() {}

    /**
     * Picks positions for HRANDFIELD and similar commands: distinct ones for a positive count, and with repetition for
     * a negative one. Rejects too many repeated picks.
     */
    public static int[] forCount(LongUnaryOperator draw, long count, int size) {
        if (count < -REPEATED_MAX) {
            throw new CommandException(TOO_MANY);
        }
        return count < 0 ? repeating(draw, (int) -count, size) : distinct(draw, (int) Math.min(count, size), size);
    }

    /** Maps a uniformly random 64-bit number to a position below the size. */
    public static int one(long draw, int size) {
        return (int) Math.unsignedMultiplyHigh(draw, size);
    }

    /** Picks independent positions below the size, which may repeat. */
    public static int[] repeating(LongUnaryOperator draw, int count, int size) {
        int[] picks = new int[count];
        for (int i = 0; i < count; i++) {
            picks[i] = one(draw.applyAsLong(i), size);
        }
        return picks;
    }

    /** Picks distinct positions below the size, in ascending order; all of them if the count is at least the size. */
    public static int[] distinct(LongUnaryOperator draw, int count, int size) {
        if (count >= size) {
            return without(new int[0], size);
        }
        // Above half the size it is cheaper to pick the positions to leave out.
        return count <= size / 2 ? sample(draw, count, size) : without(sample(draw, size - count, size), size);
    }

    // Redraws duplicates, so the result is the first {@code count} distinct values of the random sequence.
    private static int[] sample(LongUnaryOperator draw, int count, int size) {
        int[] picks = new int[count];
        int have = 0;
        long drawn = 0;
        while (have < count) {
            for (int i = have; i < count; i++) {
                picks[i] = one(draw.applyAsLong(drawn++), size);
            }
            Arrays.sort(picks);
            have = 0;
            for (int i = 0; i < count; i++) {
                if (i == 0 || picks[i] != picks[i - 1]) {
                    picks[have++] = picks[i];
                }
            }
        }
        return picks;
    }

    private static int[] without(int[] leftOut, int size) {
        int[] picks = new int[size - leftOut.length];
        int out = 0;
        int have = 0;
        for (int position = 0; position < size; position++) {
            if (out < leftOut.length && leftOut[out] == position) {
                out++;
            } else {
                picks[have++] = position;
            }
        }
        return picks;
    }
}
