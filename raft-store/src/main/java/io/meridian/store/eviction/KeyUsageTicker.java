// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.eviction;

import io.meridian.engine.eviction.ReplicaReads;
import io.meridian.store.memory.MemoryBudget;
import io.meridian.store.memory.MemoryRules;
import io.meridian.store.state.AppliedState;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Maintains a replica's LRU and LFU metadata for eviction, on leaders and followers alike. Tick thread only. */
public final class KeyUsageTicker {
    /** Each key's usage is aged once an hour, one slice per second. */
    private static final int SLICES = 3_600;

    /** Applying a full read report takes a few milliseconds, and every other replica sends one per second. */
    private static final int REPORTS_PER_TICK = 8;

    private final MemoryBudget memory;
    private final RandomGenerator random;
    private final AppliedState state;
    private int second = -1;
    private @Nullable MemoryRules appliedRules;
    private long appliedOverrides;
    private volatile @Nullable ReplicaReads reads;

    public KeyUsageTicker(MemoryBudget memory, AppliedState state, RandomGenerator random) {
        this.memory = memory;
        this.state = state;
        this.random = random;
    }

    /** Does one tick's work; takes the seconds since the store was opened. */
    public void tick(int seconds) {
        applyReportedReads();
        if (seconds == second) {
            return;
        }
        second = seconds;
        state.inspectSoon(group -> {
            group.useClock().seconds(seconds);
            reads = group.useClock().replicaReads();
            group.refreshAccessStamps(seconds % SLICES, SLICES);
        });
        MemoryRules rules = memory.rules();
        long overrides = rules.overrides().version();
        if (!rules.equals(appliedRules) || overrides != appliedOverrides) {
            // A database's policy decides whether a key's last access time or its access frequency is tracked.
            state.inspectSoon(group -> group.useClock().policies(rules::policyOf));
            appliedRules = rules;
            appliedOverrides = overrides;
        }
    }

    /** Takes the lock for one report at a time, so that entries can be applied in between. */
    private void applyReportedReads() {
        ReplicaReads known = reads;
        for (int i = 0; i < REPORTS_PER_TICK && known != null && known.hasReceived(); i++) {
            state.inspectSoon(group -> group.applyReportedReads(random.nextLong()));
        }
    }
}
