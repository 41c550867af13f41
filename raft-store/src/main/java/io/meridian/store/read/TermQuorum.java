// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Confirms that no later leader had been elected when the question was asked: enough other voters to form a majority
 * with this replica are still in its term.
 *
 * <p>This is a cheaper form of the heartbeat round in §6.4 of the Raft dissertation. A voter enters a later leader's
 * term before it votes for that leader, and any two majorities overlap. So only as many voters as needed are asked, and
 * each answers with one cached number. A voter that fails is asked last the next time.
 *
 * <p>Thread-safe.
 */
final class TermQuorum<V> {
    /** Sends the term requests. */
    interface Voters<V> {
        /** Asks for a voter's term. The answer is delivered once, on any thread; it is negative on timeout. */
        void ask(V voter, LongConsumer answer);
    }

    private final List<V> others;
    private final int needed;
    private final LongSupplier ownTerm;
    private final Voters<V> voters;
    // The position of the first voter to ask; advanced past a voter that failed.
    private final AtomicInteger first = new AtomicInteger();

    /**
     * @param others the group's other voters
     * @param ownTerm this replica's term, at least that of every vote that it has cast
     */
    TermQuorum(List<V> others, LongSupplier ownTerm, Voters<V> voters) {
        this.others = List.copyOf(others);
        // Together with this replica, more than half of all voters.
        this.needed = (others.size() + 1) / 2;
        this.ownTerm = ownTerm;
        this.voters = voters;
    }

    /** Whether this replica is the only voter. */
    boolean isAlone() {
        return others.isEmpty();
    }

    /** Whether this replica and one other voter are a majority. */
    boolean isMajorityWith(V voter) {
        return needed == 1 && others.contains(voter);
    }

    /**
     * Reports once, on any thread, whether a majority was in the term at some point after this call; false if that is
     * unknown.
     */
    void confirm(long term, Consumer<Boolean> outcome) {
        if (ownTerm.getAsLong() != term) {
            outcome.accept(false);
        } else if (needed == 0) {
            outcome.accept(true);
        } else {
            new Round(term, outcome).ask();
        }
    }

    private final class Round {
        private final long term;
        private final Consumer<Boolean> outcome;
        // The number of confirmations still needed; negative once the outcome is reported.
        private final AtomicInteger missing = new AtomicInteger(needed);

        Round(long term, Consumer<Boolean> outcome) {
            this.term = term;
            this.outcome = outcome;
        }

        void ask() {
            int begin = first.get();
            for (int i = 0; i < needed; i++) {
                int position = begin + i;
                voters.ask(
                        others.get(Math.floorMod(position, others.size())),
                        answered -> answered(begin, position, answered));
            }
        }

        private void answered(int begin, int position, long answered) {
            if (answered != term) {
                first.compareAndSet(begin, position + 1);
                if (missing.getAndSet(-1) > 0) {
                    outcome.accept(false);
                }
            } else if (missing.decrementAndGet() == 0) {
                outcome.accept(true);
            }
        }
    }
}
