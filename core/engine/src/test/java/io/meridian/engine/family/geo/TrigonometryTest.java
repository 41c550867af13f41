// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.geo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class TrigonometryTest {
    /** The JDK's results are off by at most one ulp. */
    @Test
    void resultsAreWithinTheErrorOfTheJdk() {
        Random random = new Random(1);
        for (int i = 0; i < 200_000; i++) {
            double angle = random.nextDouble(-Math.PI, Math.PI) * Math.pow(10, -random.nextInt(8));
            double sine = random.nextDouble() * Math.pow(10, -random.nextInt(8));
            assertNear(Trigonometry.sin(angle), StrictMath.sin(angle));
            assertNear(Trigonometry.cos(angle), StrictMath.cos(angle));
            assertNear(Trigonometry.asin(sine), StrictMath.asin(sine));
        }
        assertThat(Trigonometry.asin(1)).isEqualTo(Math.PI / 2);
        assertThat(Trigonometry.sin(0)).isZero();
        assertThat(Trigonometry.cos(0)).isOne();
    }

    private static void assertNear(double actual, double expected) {
        assertThat(Math.abs(actual - expected)).isLessThanOrEqualTo(Math.ulp(expected));
    }
}
