// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

/** The POSIX {@code lrand48} generator, which Redis uses for scripts. A seed yields the same sequence everywhere. */
final class RandomNumbers {
    private static final long MULTIPLIER = 0x5DEECE66DL;
    private static final long INCREMENT = 0xB;
    private static final int BITS = 48;
    private static final long STATE = (1L << BITS) - 1;
    private static final int SEED_SHIFT = 16;
    private static final long SEED_LOW = 0x330E;
    private static final int RESULT_BITS = 31;

    private long state;

    /** @param state only the low 48 bits are used */
    void restart(long state) {
        this.state = state & STATE;
    }

    /** Sets the seed as {@code srand48} does. */
    void seed(int seed) {
        state = ((seed & 0xFFFFFFFFL) << SEED_SHIFT) | SEED_LOW;
    }

    /** The next number in [0, 1). */
    double nextFraction() {
        state = (state * MULTIPLIER + INCREMENT) & STATE;
        int number = (int) (state >>> (BITS - RESULT_BITS));
        return (double) (number % Integer.MAX_VALUE) / Integer.MAX_VALUE;
    }
}
