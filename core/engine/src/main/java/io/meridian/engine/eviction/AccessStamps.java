// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

import io.meridian.engine.EntryContext;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a node's LRU and LFU statistics for one database as a two-byte stamp per key.
 *
 * <pre>
 * 0                                no known access on this node
 * 1 to 32767                       LRU: the second of the last access, wrapping around
 * sign | minute:u7 | count:u8      LFU: the counter as of this minute, wrapping around
 * </pre>
 *
 * <p>Both clocks wrap around, so {@link #refreshed} must refresh every key once an hour. Readers write stamps
 * concurrently;
 * it does not matter which write wins.
 */
public final class AccessStamps {
    /** The maximum reported idle time in seconds; longer times are clamped. */
    public static final int IDLE_MAX = 7 * 3600;

    /**
     * Passed instead of a numbered database for an access inside a log entry, which the leader sees without a report.
     */
    public static final int IN_ENTRY = -1;

    private static final int SECONDS_WRAP = 0x7FFF;
    private static final int MINUTES_WRAP = 0x80;
    private static final int COUNT_MAX = 0xFF;
    /**
     * The initial counter (Redis' LFU_INIT_VAL), so that a new key is not evicted immediately. Above it, counting slows
     * down.
     */
    private static final int COUNT_INITIAL = 5;
    /** Redis' lfu-log-factor: about a million accesses reach 255. */
    private static final int COUNT_FACTOR = 10;
    /** LFU stamps are refreshed at this age, long before their minute wraps around. */
    private static final int MINUTES_MAX = 30;

    private final AccessClock clock;
    private final int database;
    // Readers may replace it concurrently, with equal results.
    private @Nullable Cached cached;

    private record Cached(AccessClock.Policies from, EvictionPolicy policy) {}

    public AccessStamps(AccessClock clock, int database) {
        this.clock = clock;
        this.database = database;
    }

    static short stamp(int seconds) {
        return (short) (1 + seconds % SECONDS_WRAP);
    }

    private EvictionPolicy policy() {
        AccessClock.Policies current = clock.policies();
        Cached known = cached;
        if (known == null || known.from != current) {
            known = new Cached(current, current.byDatabase.apply(database));
            cached = known;
        }
        return known.policy;
    }

    public boolean isLfu() {
        return policy().criterion == EvictionPolicy.Criterion.FREQUENCY;
    }

    /**
     * The stamp after an access.
     *
     * @param random decides whether the LFU counter is incremented, which gets less likely as it grows
     */
    public short next(short before, long random) {
        if (!isLfu()) {
            return clock.stamp();
        }
        int count = frequency(before);
        boolean counts =
                count < COUNT_MAX && Long.remainderUnsigned(EntryContext.mix(random), accessesPerStep(count)) == 0;
        return counted(counts ? count + 1 : count);
    }

    /** The average number of accesses that increments a counter by one. */
    private static long accessesPerStep(int count) {
        return 1L + (long) COUNT_FACTOR * Math.max(0, count - COUNT_INITIAL);
    }

    /**
     * Records a read for the leader if the policy is LRU or LFU and the read changed the key's stamp. Under LRU that
     * happens at most once a second, under LFU whenever the counter grows.
     */
    public void recordRead(int number, int tag, short before, short after) {
        EvictionPolicy.Criterion by = policy().criterion;
        if (by == EvictionPolicy.Criterion.IDLE_TIME
                || (by == EvictionPolicy.Criterion.FREQUENCY && frequency(after) > frequency(before))) {
            clock.replicaReads().record(database, number, tag, frequency(before));
        }
    }

    /**
     * The stamp after a read that another replica reported. Under LFU a report represents all the reads that it took to
     * increment the counter there, so the reads of all replicas add up.
     */
    public short afterReport(short before, int reportedCount, long random) {
        if (!isLfu()) {
            return clock.stamp();
        }
        int count = frequency(before);
        long reads = accessesPerStep(reportedCount);
        while (count < COUNT_MAX && reads >= accessesPerStep(count)) {
            reads -= accessesPerStep(count);
            count++;
        }
        boolean counts =
                count < COUNT_MAX && Long.remainderUnsigned(EntryContext.mix(random), accessesPerStep(count)) < reads;
        return counted(counts ? count + 1 : count);
    }

    private short counted(int count) {
        return (short) (Short.MIN_VALUE | minute() << 8 | count);
    }

    private int minute() {
        return clock.seconds() / 60 % MINUTES_WRAP;
    }

    private int minutesSince(short stamp) {
        return Math.floorMod(minute() - (stamp >> 8 & MINUTES_WRAP - 1), MINUTES_WRAP);
    }

    /** The logarithmic LFU counter from 0 to 255, which decays by one for each idle minute. */
    public int frequency(short stamp) {
        return stamp >= 0 ? COUNT_INITIAL : Math.max(0, (stamp & COUNT_MAX) - minutesSince(stamp));
    }

    /** The key's idle time in seconds, at most {@link #IDLE_MAX}. */
    public int idleSeconds(short stamp) {
        int seconds = clock.seconds();
        int idle = stamp == 0
                ? seconds
                : stamp < 0 ? 60 * minutesSince(stamp) : Math.floorMod(stamp(seconds) - stamp, SECONDS_WRAP);
        return Math.min(idle, IDLE_MAX);
    }

    /** Returns an equivalent stamp that stays valid for longer, or the same stamp if it is recent. */
    public short refreshed(short stamp) {
        if (isLfu()) {
            return stamp >= 0 || minutesSince(stamp) > MINUTES_MAX ? counted(frequency(stamp)) : stamp;
        }
        return stamp < 0 || idleSeconds(stamp) == IDLE_MAX ? 0 : stamp;
    }

    /** Decodes a stamp. */
    public KeyAccess decode(short stamp) {
        return new KeyAccess(idleSeconds(stamp), isLfu() ? frequency(stamp) : KeyAccess.NOT_COUNTED);
    }
}
