// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ZipfTest {
    @Test
    void aRankIsDrawnAboutInInverseProportionToItsNumber() {
        Zipf zipf = new Zipf(10);
        SplittableRandom random = new SplittableRandom(1);
        int[] counts = new int[10];

        for (int i = 0; i < 100_000; i++) {
            counts[zipf.draw(random)]++;
        }

        for (int rank = 1; rank < counts.length; rank++) {
            assertThat(counts[rank] * (rank + 1)).isCloseTo(counts[0], withinPercentage(10));
        }
    }
}
