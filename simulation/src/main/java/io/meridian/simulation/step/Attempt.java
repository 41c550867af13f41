// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.simulation.check.Activities;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One attempt at a step, with its target and its database resolved.
 *
 * @param node where to send an operation
 * @param random the same for all attempts and schedules
 */
record Attempt(
        Step step,
        Machine target,
        Machine node,
        Database database,
        SplittableRandom random,
        Activities.Activity activity) {
    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    <T> Optional<T> anyOf(Stream<T> choices) {
        return Optional.of(choices.toList()).filter(all -> !all.isEmpty()).map(this::oneOf);
    }
}
