// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/** Draws ranks from a Zipf distribution; 0 is the most frequent. Thread-safe. */
public final class Zipf {
    /** The default of the YCSB benchmark. */
    private static final double EXPONENT = 0.99;

    private final double[] cumulativeWeights;

    public Zipf(int ranks) {
        cumulativeWeights = new double[ranks];
        double sum = 0;
        for (int rank = 0; rank < ranks; rank++) {
            sum += Math.pow(rank + 1, -EXPONENT);
            cumulativeWeights[rank] = sum;
        }
    }

    public int draw(RandomGenerator random) {
        double point = random.nextDouble(cumulativeWeights[cumulativeWeights.length - 1]);
        int found = Arrays.binarySearch(cumulativeWeights, point);
        return found >= 0 ? found : -found - 1;
    }
}
