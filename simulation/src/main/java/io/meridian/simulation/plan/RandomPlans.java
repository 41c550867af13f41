// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.List;
import java.util.function.Function;

/**
 * Draws a plan from a seed. Consecutive seeds take turns between a {@link Swarm} of a theme, an {@linkplain AimedPlans
 * aimed plan}, and a swarm around the next pair of actions.
 */
public final class RandomPlans {
    /** Of five consecutive seeds, two have a theme, two are aimed, and one has a pair. */
    private static final int ROUND = 5;

    /** A prime, so that a short campaign does not stay with the pairs of one operation. */
    private static final int PAIR_STRIDE = 7_919;

    private static final List<Theme> THEMES = List.of(Theme.values());

    private static final List<Function<Draft, Plan>> AIMED = List.of(
            AimedPlans::failoverOfMove,
            AimedPlans::splitBrain,
            AimedPlans::restoreOfMove,
            AimedPlans::interruption,
            AimedPlans::failoverToLaggard,
            AimedPlans::failoverOfMove,
            AimedPlans::splitBrain,
            AimedPlans::restoreOfMove,
            AimedPlans::interruption,
            AimedPlans::failoverToLaggard,
            AimedPlans::failoverOfMove,
            AimedPlans::splitBrain,
            AimedPlans::restoreOfMove,
            AimedPlans::interruption,
            AimedPlans::outageOfReplacement);

    private RandomPlans() {}

    public static Plan of(long seed) {

        long round = Math.floorDiv(seed, ROUND);
        int place = Math.floorMod(seed, ROUND);
        Draft draft = new Draft(seed, place % 2 == 0);
        long turn = 2 * round + place / 2;
        if (place == ROUND - 1) {
            return Swarm.around(Pair.ALL.get(Math.floorMod(round * PAIR_STRIDE, Pair.ALL.size())), draft);
        }
        return place % 2 == 0
                ? Swarm.of(THEMES.get(Math.floorMod(turn, THEMES.size())), draft)
                : AIMED.get(Math.floorMod(turn, AIMED.size())).apply(draft);
    }
}
