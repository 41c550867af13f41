// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.meridian.engine.Threshold;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The seed of the product's thresholds and settings, and of the habits of the clients and the operator. Each is drawn
 * by its name, so a new one changes no other. With the seed 0, all are standard.
 */
public record Tuning(@JsonValue long seed) {
    public static final Tuning STANDARD = new Tuning(0);

    private static final int REDRAWS_MAX = 4;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Tuning {}

    public boolean isStandard() {
        return seed == 0;
    }

    private SplittableRandom randomFor(String name) {
        return new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode());
    }

    /** One of the choices, of which the first is the standard. */
    public <T> T oneOf(String name, List<T> choices) {
        return choices.get(isStandard() ? 0 : randomFor(name).nextInt(choices.size()));
    }

    /** True for one seed in this many, and never for the standard. */
    public boolean isRarely(String name, int seeds) {
        return !isStandard() && randomFor(name).nextInt(seeds) == 0;
    }

    /** A random number below the bound. Each tuning seldom draws a third of them, so that a client's calls differ. */
    public int draw(String name, int bound, RandomGenerator random) {
        int number = random.nextInt(bound);
        for (int i = 0; i < REDRAWS_MAX && isRarely(name + " " + number, 3); i++) {
            number = random.nextInt(bound);
        }
        return number;
    }

    /** A third of the thresholds stay standard. Most others are close to their smallest value. */
    public int valueOf(Threshold threshold) {
        SplittableRandom random = randomFor(threshold.name());
        if (isStandard() || random.nextInt(3) == 0) {
            return threshold.standard();
        }
        double range = (threshold.standard() + 1.0) / (threshold.smallest() + 1);
        double factor = StrictMath.pow(range, StrictMath.pow(random.nextDouble(), 4));
        return (int) ((threshold.smallest() + 1) * factor) - 1;
    }
}
