// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import io.meridian.chaos.check.RegionLoss;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.workload.Appenders;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Causes one incident, waits for its runbook's symptoms, applies the remedy, and waits for the symptoms to clear. */
public interface Drill {
    /** Whether the cluster needs a second region. */
    default boolean needsAnotherRegion() {
        return false;
    }

    /** Whether the layout may have a spare node, which is not running. */
    default boolean allowsSpareNode() {
        return true;
    }

    /** Runs before the nodes start. */
    default void prepare(Deployment deployment) throws IOException {}

    /**
     * Runs the drill on a healthy cluster, and leaves it healthy. Clients append to a list at every node meanwhile.
     *
     * @throws RecoveryException if the cluster does not behave as the runbook says
     */
    void run(Deployment deployment, Appenders clients) throws IOException;

    /**
     * Checks that the final list has each acknowledged write once, in order.
     *
     * @param startNanos a time before the first write
     */
    default Verdict check(Appenders clients, List<String> kept, long startNanos) {
        Verdict verdict = new RegionLoss(Set.of(), startNanos, false)
                .check(clients.writes(), clients.observations(), kept, Set.of());
        return Verdict.all("as the runbook says; " + kept.size() + " concurrent writes, none lost", List.of(verdict));
    }

    /** The verdicts on any further clients that {@link #run} has used. */
    default Map<String, Verdict> furtherVerdicts() {
        return Map.of();
    }

    /** Thrown if this machine cannot simulate a drill's incident. */
    final class UnsupportedException extends RuntimeException {
        /** The prefix of every message. */
        public static final String PREFIX = "this machine cannot provide ";

        private static final long serialVersionUID = 1;

        UnsupportedException(String missing) {
            super(PREFIX + missing);
        }
    }
}
