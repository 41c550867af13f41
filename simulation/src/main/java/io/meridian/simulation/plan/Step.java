// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import java.util.Objects;

/**
 * One operation or fault. It runs beside the steps that follow it.
 *
 * @param delayMillis the time from the trigger to the action
 * @param database 0 is the configured database, 1 the managed one, and 2 the one that {@link Action#CREATE} adds
 * @param choice the seed of the action's own choices, such as its variant and its destination
 * @param millis how long a fault, or a database's idleness, lasts
 */
public record Step(
        Trigger trigger, int delayMillis, Action action, Target target, int database, int choice, int millis) {
    public static final int DATABASES = 3;
    private static final int MILLIS_MAX = 600_000;

    public Step {
        Objects.requireNonNull(trigger, "a step needs a trigger");
        Objects.requireNonNull(action, "a step needs an action");
        Objects.requireNonNull(target, "a step needs a target");
        if (database < 0 || database >= DATABASES) {
            throw new IllegalArgumentException("a step's database must be 0, 1 or 2");
        }
        if (Math.min(delayMillis, millis) < 0 || Math.max(delayMillis, millis) > MILLIS_MAX) {
            throw new IllegalArgumentException("a step's times must be from 0 to " + MILLIS_MAX + " ms");
        }
    }

    Step at(Target other) {
        return new Step(trigger, delayMillis, action, other, database, choice, millis);
    }

    Step lasting(int otherMillis) {
        return new Step(trigger, delayMillis, action, target, database, choice, otherMillis);
    }
}
