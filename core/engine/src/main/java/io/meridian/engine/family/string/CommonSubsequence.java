// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.string;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The longest common subsequence of two strings; among equally long ones, the one that Redis finds (t_string.c,
 * lcsCommand).
 *
 * <p>Takes time proportional to the product of the lengths, and one bit of memory per cell.
 */
public final class CommonSubsequence {
    /** The maximum product of the lengths: 32 MiB of memory, and a few hundred milliseconds. */
    public static final long CELLS_MAX = 1L << 28;

    private final Bytes a;
    private final Bytes b;
    // The traceback. Bit i * b.length() + j is set if the path from cell (i + 1, j + 1) skips a byte of a, and clear if
    // it skips a byte of b.
    private final long[] skipsA;
    private final int length;

    /** Throws IllegalArgumentException above CELLS_MAX. */
    public CommonSubsequence(Bytes a, Bytes b) {
        if (!fits(a, b)) {
            throw new IllegalArgumentException("strings of " + a.length() + " and " + b.length() + " bytes");
        }
        this.a = a;
        this.b = b;
        this.skipsA = new long[(int) (((long) a.length() * b.length() + 63) >>> 6)];
        this.length = fill();
    }

    public static boolean fits(Bytes a, Bytes b) {
        return (long) a.length() * b.length() <= CELLS_MAX;
    }

    /** A contiguous match. All four bounds are inclusive. */
    public record Match(int aStart, int aEnd, int bStart, int bEnd) {
        public int length() {
            return aEnd - aStart + 1;
        }
    }

    public int length() {
        return length;
    }

    /** The subsequence's bytes. */
    public Bytes bytes() {
        byte[] found = new byte[length];
        int at = length;
        for (Match match : matches()) {
            at -= match.length();
            a.slice(match.aStart, match.aEnd + 1).copyTo(found, at);
        }
        return Bytes.of(found);
    }

    /** The contiguous matches, from last to first. */
    public List<Match> matches() {
        List<Match> matches = new ArrayList<>();
        int i = a.length();
        int j = b.length();
        while (i > 0 && j > 0) {
            if (a.at(i - 1) == b.at(j - 1)) {
                int aEnd = i - 1;
                int bEnd = j - 1;
                while (i > 0 && j > 0 && a.at(i - 1) == b.at(j - 1)) {
                    i--;
                    j--;
                }
                matches.add(new Match(i, aEnd, j, bEnd));
            } else if (skipsA(i - 1, j - 1)) {
                i--;
            } else {
                j--;
            }
        }
        return matches;
    }

    private boolean skipsA(int i, int j) {
        long cell = (long) i * b.length() + j;
        return (skipsA[(int) (cell >>> 6)] & (1L << cell)) != 0;
    }

    /** Fills the traceback row by row, keeping only one row of lengths. */
    private int fill() {
        int[] row = new int[b.length() + 1];
        for (int i = 0; i < a.length(); i++) {
            byte ofA = a.at(i);
            int diagonal = 0;
            long cell = (long) i * b.length();
            for (int j = 0; j < b.length(); j++, cell++) {
                int above = row[j + 1];
                if (ofA == b.at(j)) {
                    row[j + 1] = diagonal + 1;
                } else if (above > row[j]) {
                    skipsA[(int) (cell >>> 6)] |= 1L << cell;
                } else {
                    row[j + 1] = row[j];
                }
                diagonal = above;
            }
        }
        return row[b.length()];
    }
}
