// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.scenario;

import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Pair;
import io.meridian.simulation.plan.Trigger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a scenario.
 *
 * @param violated null if it has passed
 * @param hash of its schedule and all bytes on its network; equal in every run of the same plan and code
 * @param timeline empty if it has passed, unless it was asked for
 */
public record Report(
        @Nullable Invariant violated,
        String evidence,
        long hash,
        double simulatedSeconds,
        long steps,
        long acknowledgedWrites,
        List<Pair> overlaps,
        List<Trigger> fired,
        List<String> timeline) {
    /** The report of a scenario that the simulator could not control. */
    public static Report ofSimulatorFault(String evidence) {
        return new Report(Invariant.SIMULATOR, evidence, 0, 0, 0, 0, List.of(), List.of(), List.of());
    }

    public boolean hasPassed() {
        return violated == null;
    }
}
