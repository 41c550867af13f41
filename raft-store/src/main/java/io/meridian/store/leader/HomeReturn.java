// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides when a leader outside its group's home region hands the leadership back (ADR 0098).
 *
 * <p>The home must have kept up without a break, and for twice as long each time that it has lost the leadership. Every
 * voter counts those losses, because any of them may lead next. Store timer thread only.
 */
final class HomeReturn {
    /** Election timeouts for which the home must be stable after its first loss. */
    private static final int STABLE_TIMEOUTS = 16;

    private static final int DOUBLINGS_MAX = 5;

    private final String self;
    private final BiPredicate<String, String> areTogether;
    private final Predicate<String> isCaughtUp;
    private final Predicate<String> isReady;
    private final long timeoutNanos;

    // Any node of the home region.
    private String home;
    private int losses;
    private boolean isLedAtHome;
    // When the leadership last arrived at home.
    private long returnedNanos;
    // When this node last did not lead, and when it last knew of no voter at home that keeps up.
    private long followedNanos;
    private long unstableNanos;

    /**
     * @param areTogether whether two nodes are in the same region
     * @param isCaughtUp whether a node's voter could take over from this leader
     * @param isReady see {@link Followers#isReady}; such a voter is chosen before any other
     */
    HomeReturn(
            String self,
            BiPredicate<String, String> areTogether,
            Predicate<String> isCaughtUp,
            Predicate<String> isReady,
            long timeoutNanos) {
        this.self = self;
        this.home = self;
        this.areTogether = areTogether;
        this.isCaughtUp = isCaughtUp;
        this.isReady = isReady;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Returns the voter that should lead instead of this node, if any. Call it on every tick.
     *
     * @param preferred the preferred leader, which is in the home region; empty if there is none, or it is this node
     * @param leader empty if unknown
     */
    Optional<String> tick(Optional<String> preferred, String leader, List<String> voters, long nowNanos) {
        String wanted = preferred.orElse(self);
        if (!areTogether.test(wanted, home)) {
            losses = 0;
            isLedAtHome = false;
        }
        home = wanted;
        if (areTogether.test(home, self)) {
            return preferred;
        }
        if (!leader.isEmpty()) {
            countLosses(areTogether.test(leader, home), nowNanos);
        }
        Optional<String> candidate = Stream.concat(Stream.of(home), voters.stream())
                .filter(voter -> leader.equals(self) && areTogether.test(voter, home) && isCaughtUp.test(voter))
                .sorted(Comparator.comparing(voter -> !isReady.test(voter)))
                .findFirst();
        followedNanos = leader.equals(self) ? followedNanos : nowNanos;
        unstableNanos = candidate.isPresent() ? unstableNanos : nowNanos;
        // If the home has kept up since the election, only its leader has failed, or an operator has moved the home.
        boolean wasNeverAway = losses == 0 || (losses == 1 && unstableNanos - followedNanos < timeoutNanos);
        return candidate.filter(_ -> wasNeverAway || nowNanos - unstableNanos >= stableNanos(losses - 1));
    }

    private void countLosses(boolean isAtHome, long nowNanos) {
        if (isAtHome && !isLedAtHome) {
            returnedNanos = nowNanos;
        } else if (!isAtHome && isLedAtHome) {
            losses = nowNanos - returnedNanos >= stableNanos(DOUBLINGS_MAX) ? 1 : losses + 1;
        }
        isLedAtHome = isAtHome;
    }

    private long stableNanos(int doublings) {
        return (STABLE_TIMEOUTS * timeoutNanos) << Math.min(doublings, DOUBLINGS_MAX);
    }
}
