// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

import io.meridian.engine.Casing;
import java.util.Locale;

/** Which keys are evicted when memory is full: Redis' {@code maxmemory-policy}. */
public enum EvictionPolicy {
    // In the order in which Redis' error message lists them.
    VOLATILE_LRU(Criterion.IDLE_TIME, true),
    VOLATILE_LFU(Criterion.FREQUENCY, true),
    VOLATILE_RANDOM(Criterion.RANDOM, true),
    VOLATILE_TTL(Criterion.EXPIRY, true),
    ALLKEYS_LRU(Criterion.IDLE_TIME, false),
    ALLKEYS_LFU(Criterion.FREQUENCY, false),
    ALLKEYS_RANDOM(Criterion.RANDOM, false),
    /** Nothing is evicted; commands that need memory are rejected. */
    NOEVICTION(Criterion.NOTHING, false);

    /** The criterion that ranks keys for eviction. */
    public enum Criterion {
        NOTHING,
        /** The least recently used key is evicted first. */
        IDLE_TIME,
        /** The least frequently used key is evicted first. */
        FREQUENCY,
        RANDOM,
        /** The key that expires soonest is evicted first. */
        EXPIRY
    }

    public final Criterion criterion;
    private final boolean isVolatile;

    EvictionPolicy(Criterion criterion, boolean isVolatile) {
        this.criterion = criterion;
        this.isVolatile = isVolatile;
    }

    /** Whether the policy evicts at all. */
    public boolean evicts() {
        return this != NOEVICTION;
    }

    /** Whether only keys with an expiry are evicted. */
    public boolean isVolatile() {
        return isVolatile;
    }

    /** The policy's name in Redis: {@code allkeys-lru}. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses a {@link #name}, ignoring case.
     *
     * @throws IllegalArgumentException if there is no such policy
     */
    public static EvictionPolicy of(String name) {
        return valueOf(Casing.upper(name).replace('-', '_'));
    }
}
