// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import java.util.ArrayList;
import java.util.List;

/** A series of measurements. Not thread-safe. */
final class Samples {
    private final List<Double> values = new ArrayList<>();

    static double millisSince(long startedNanos) {
        return (System.nanoTime() - startedNanos) / 1e6;
    }

    void add(double value) {
        values.add(value);
    }

    double median() {
        return percentile(50);
    }

    /** The smallest sample that at least this percentage of the samples does not exceed; there must be one. */
    double percentile(int percent) {
        return values.stream().sorted().toList().get(Math.ceilDiv(values.size() * percent, 100) - 1);
    }
}
