// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.util.stream.LongStream;

/**
 * Sizes of tests that run in both suites: small in the short suite ({@code -Dsuite=short}), at full size otherwise.
 *
 * <p>A test that uses this class needs the tag {@code scaled}, or the long suite does not run its full size.
 */
public final class Suite {
    private static final boolean IS_SHORT = "short".equals(System.getProperty("suite"));

    private Suite() {}

    /** Picks the number of runs, steps or elements for the suite that is running. */
    public static int scaled(int inShortSuite, int full) {
        return IS_SHORT ? inShortSuite : full;
    }

    /** The seeds from 1 to the count for the suite that is running. */
    public static LongStream seeds(int inShortSuite, int full) {
        return LongStream.rangeClosed(1, scaled(inShortSuite, full));
    }

    /**
     * The first seed of a simulation: {@code -Dseed}, otherwise a fresh one. The short suite uses a fixed seed, because
     * a few random runs may miss a case that the simulation must cover.
     */
    public static long firstSeed() {
        return Long.getLong("seed", IS_SHORT ? 1 : System.nanoTime());
    }
}
