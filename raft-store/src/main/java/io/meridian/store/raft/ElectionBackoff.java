// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Doubles a voter's election timeout while elections follow each other closely, and halves it again once a leader is
 * heard promptly (ADR 0096).
 *
 * <p>Only terms that began with a pre-vote count. A voter without a majority never starts such a term, and neither does
 * a leadership transfer.
 */
final class ElectionBackoff {
    /** The elections of an ordinary failover: one, and another after a split vote. */
    private static final int ELECTIONS_FREE = 2;

    private static final int DOUBLINGS_MAX = 3;

    /** For how many configured timeouts a leader must be heard promptly before one election is forgotten. */
    private static final int CALM_TIMEOUTS = 10;

    private final int configuredMillis;
    private final AtomicLong proposedTerm = new AtomicLong();
    // Used by update only.
    private long countedTerm;
    private int elections;
    private long calmSinceMillis;

    ElectionBackoff(int configuredMillis) {
        this.configuredMillis = configuredMillis;
    }

    /** Records that this voter takes part in a pre-vote for a term. Any thread. */
    void preVoted(long term) {
        var _ = proposedTerm.accumulateAndGet(term, Math::max);
    }

    /**
     * Returns the election timeout to use from now on. Call it several times per timeout, from one thread at a time.
     *
     * @param silentMillis how long ago a follower heard its leader, or a leader its majority
     */
    int update(long term, boolean hasLeader, long silentMillis, long nowMillis) {
        long proposed = proposedTerm.get();
        if (proposed > countedTerm && proposed <= term) {
            countedTerm = term;
            elections = Math.min(elections + 1, ELECTIONS_FREE + DOUBLINGS_MAX);
            calmSinceMillis = nowMillis;
        } else if (!hasLeader || silentMillis > Math.max(configuredMillis, timeoutMillis() / 2)) {
            calmSinceMillis = nowMillis;
        } else if (elections > 0 && nowMillis - calmSinceMillis >= (long) CALM_TIMEOUTS * configuredMillis) {
            elections--;
            calmSinceMillis = nowMillis;
        }
        return timeoutMillis();
    }

    private int timeoutMillis() {
        return configuredMillis << Math.max(0, elections - ELECTIONS_FREE);
    }
}
