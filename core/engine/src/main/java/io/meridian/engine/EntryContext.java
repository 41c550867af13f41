// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/**
 * The clock and random seed of a log entry, fixed by the leader so that every replica applies it identically.
 *
 * @param index the entry's index in its group's log, from 1
 * @param epochMillis the group time, which never decreases; close to the agreed wall clock, but not identical
 * @param seed the source of a mutation's random choices
 */
public record EntryContext(long index, long epochMillis, long seed) {
    /** A well-mixed number for the n-th draw of a mutation: SplitMix64 over the seed (Steele et al., OOPSLA 2014). */
    public long draw(long n) {
        return mix(seed + (n + 1) * 0x9E3779B97F4A7C15L);
    }

    /** The SplitMix64 finalizer. */
    public static long mix(long z) {
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** The inverse of {@link #mix}. The factors are the inverses of its own, modulo 2^64. */
    public static long unmix(long z) {
        z = (z ^ (z >>> 31) ^ (z >>> 62)) * 0x319642B2D24D8EC3L;
        z = (z ^ (z >>> 27) ^ (z >>> 54)) * 0x96DE1B173F119089L;
        return z ^ (z >>> 30) ^ (z >>> 60);
    }
}
