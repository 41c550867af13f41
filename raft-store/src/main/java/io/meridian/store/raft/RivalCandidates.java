// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import java.util.HashSet;
import java.util.Set;

/**
 * Staggers the voters that request pre-votes at about the same time (ADR 0098). Thread-safe.
 *
 * <p>Without one region, an election may need every remaining voter. Any second candidate then splits the vote, and
 * between regions the window for that is a large part of the random delay. So a voter that has granted a pre-vote waits
 * before it uses its own: one slot, and one more for each rival whose id sorts first.
 */
final class RivalCandidates {
    /** A slot must be longer than a round trip and a half. */
    private static final int SLOTS_PER_TIMEOUT = 5;

    private final String self;
    private final Set<String> ahead = new HashSet<>();
    private long term;
    private long grantedMillis;

    RivalCandidates(String self) {
        this.self = self;
    }

    /** Records that this voter has granted a rival's pre-vote for a term. */
    synchronized void granted(String rival, long proposedTerm, int timeoutMillis, long nowMillis) {
        if (waitMillis(proposedTerm, timeoutMillis, nowMillis) == 0) {
            ahead.clear();
        }
        term = proposedTerm;
        grantedMillis = nowMillis;
        if (rival.compareTo(self) < 0) {
            ahead.add(rival);
        }
    }

    /** How long this voter should leave a term to its rivals; at most one election timeout. */
    synchronized long waitMillis(long proposedTerm, int timeoutMillis, long nowMillis) {
        long untilMillis = grantedMillis + (1L + ahead.size()) * timeoutMillis / SLOTS_PER_TIMEOUT;
        return proposedTerm == term ? Math.clamp(untilMillis - nowMillis, 0, timeoutMillis) : 0;
    }
}
