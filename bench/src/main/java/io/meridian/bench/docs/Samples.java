// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.docs;

import java.util.ArrayList;
import java.util.List;

/** A series of measurements. Not thread-safe. */
public final class Samples {
    private final List<Double> values = new ArrayList<>();

    public static double millisSince(long startedNanos) {
        return (System.nanoTime() - startedNanos) / 1e6;
    }

    public void add(double value) {
        values.add(value);
    }

    public double median() {
        return percentile(50);
    }

    /** The smallest sample that at least this percentage of the samples does not exceed; there must be one. */
    public double percentile(int percent) {
        return values.stream().sorted().toList().get(Math.max(0, Math.ceilDiv(values.size() * percent, 100) - 1));
    }
}
