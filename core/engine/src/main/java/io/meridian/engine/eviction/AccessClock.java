// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.eviction;

import java.util.SortedMap;
import java.util.function.IntFunction;

/**
 * This node's coarse clock for LRU and LFU, together with each database's eviction policy.
 *
 * <p>A timer advances it, so that commands never read the system clock. It is not replicated, so applying an entry must
 * not depend on it. Thread-safe.
 */
public final class AccessClock {
    private volatile int seconds;
    private volatile long millis;
    private volatile short stamp = AccessStamps.stamp(0);
    private volatile Policies policies = new Policies(_ -> EvictionPolicy.NOEVICTION);
    private volatile ReplicaReads replicaReads = new ReplicaReads();

    /**
     * Sets the time.
     *
     * @param now seconds since the node started; must not decrease
     */
    public void seconds(int now) {
        seconds = now;
        stamp = AccessStamps.stamp(now);
    }

    /**
     * Sets the eviction policies.
     *
     * @param defaultPolicy the policy of databases without their own
     * @param byDatabase by database id
     */
    public void policies(EvictionPolicy defaultPolicy, SortedMap<Integer, EvictionPolicy> byDatabase) {
        policies(database -> byDatabase.getOrDefault(database, defaultPolicy));
    }

    /** Sets the eviction policies by database id. Results are cached until the next call. */
    public void policies(IntFunction<EvictionPolicy> byDatabase) {
        policies = new Policies(byDatabase);
    }

    /** One version of the policies, which its identity stands for. */
    static final class Policies {
        final IntFunction<EvictionPolicy> byDatabase;

        private Policies(IntFunction<EvictionPolicy> byDatabase) {
            this.byDatabase = byDatabase;
        }
    }

    /** Takes over another clock's time, policies and recorded reads. */
    public void copyFrom(AccessClock other) {
        seconds(other.seconds);
        millis = other.millis;

        policies = other.policies;
        replicaReads = other.replicaReads;
    }

    /** The same object for the replica's whole lifetime, even across snapshot installs. */
    public ReplicaReads replicaReads() {
        return replicaReads;
    }

    /** Sets the time by which whole databases count as idle, on a clock that all groups of the node share. */
    public void millis(long now) {
        millis = now;
    }

    public long millis() {
        return millis;
    }

    public int seconds() {
        return seconds;
    }

    /** The LRU stamp for an access at the current time. */
    short stamp() {
        return stamp;
    }

    Policies policies() {
        return policies;
    }
}
