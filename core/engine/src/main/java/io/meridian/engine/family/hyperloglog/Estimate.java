// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hyperloglog;

/**
 * Estimates the cardinality from a histogram of register values (Ertl 2017, "New cardinality estimation algorithms for
 * HyperLogLog sketches", algorithm 6). The operations are in the same order as in Redis, so the rounding is identical.
 */
final class Estimate {
    /** The highest value that an element can produce, when 50 bits of its hash are zero. */
    private static final int VALUE_MAX = 51;

    private static final double ALPHA = 0.7213475204444817;

    private Estimate() {}

    static long of(byte[] registers) {
        int[] counts = new int[HyperLogLog.VALUES];
        for (byte value : registers) {
            counts[value]++;
        }
        return of(counts);
    }

    /** Estimates from a histogram of register values. */
    static long of(int[] counts) {
        double size = HyperLogLog.REGISTERS;
        double sum = size * tau((size - counts[VALUE_MAX]) / size);
        for (int value = VALUE_MAX - 1; value >= 1; value--) {
            sum = (sum + counts[value]) * 0.5;
        }
        sum += size * sigma(counts[0] / size);
        double estimate = ALPHA * size * size / sum;
        // An estimate beyond the long range becomes what C's cast produces.
        return estimate < 0x1p63 ? Math.round(estimate) : Long.MIN_VALUE;
    }

    /** x + x²·1 + x⁴·2 + x⁸·4 + …; infinite for 1. */
    private static double sigma(double x) {
        if (x == 1) {
            return Double.POSITIVE_INFINITY;
        }
        double power = x;
        double factor = 1;
        double sum = x;
        double before;
        do {
            power *= power;
            before = sum;
            sum += power * factor;
            factor += factor;
        } while (sum != before);
        return sum;
    }

    /** A third of 1 − x − (1 − x^½)²·½ − (1 − x^¼)²·¼ − …; 0 for 0 and 1. */
    private static double tau(double x) {
        if (x == 0 || x == 1) {
            return 0;
        }
        double root = x;
        double factor = 1;
        double sum = 1 - x;
        double before;
        do {
            root = Math.sqrt(root);
            before = sum;
            factor *= 0.5;
            sum -= (1 - root) * (1 - root) * factor;
        } while (sum != before);
        return sum / 3;
    }
}
