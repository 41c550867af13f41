// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Draws a plan from a seed. Most are {@link Swarm}s: consecutive even seeds go through all pairs of actions, and odd
 * ones through the themes. The other odd seeds get {@link AimedPlans}.
 */
public final class RandomPlans {
    private static final List<Function<Draft, Plan>> KINDS = Stream.<Function<Draft, Plan>>concat(
                    Stream.of(
                            AimedPlans::failoverOfMove,
                            AimedPlans::splitBrain,
                            AimedPlans::interruption,
                            AimedPlans::restoreOfMove,
                            AimedPlans::failoverOfMove,
                            AimedPlans::splitBrain,
                            AimedPlans::interruption,
                            AimedPlans::outageOfReplacement),
                    Stream.of(Theme.values()).map(theme -> draft -> Swarm.of(theme, draft)))
            .toList();

    private RandomPlans() {}

    public static Plan of(long seed) {
        Draft draft = new Draft(seed);
        return pairOf(seed)
                .map(pair -> Swarm.around(pair, draft))
                .orElseGet(() -> KINDS.get(Math.floorMod(seed / 2, KINDS.size())).apply(draft));
    }

    /** The pair that a seed's plan begins with; empty for an odd seed. */
    public static Optional<Pair> pairOf(long seed) {
        // The stride is a prime, so that a short campaign does not stay with one operation.
        return Optional.of(Pair.ALL.get(Math.floorMod(seed / 2 * 7_919, Pair.ALL.size())))
                .filter(_ -> seed % 2 == 0);
    }
}
