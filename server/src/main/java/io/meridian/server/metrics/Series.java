// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** A metric's name with one set of labels. */
record Series(String name, Map<String, String> labels) {
    /** The supplier of a series' values. */
    sealed interface Source {}

    /** A counter. */
    record CounterSource(String doc, DoubleSupplier value) implements Source {}

    /** A gauge. */
    record GaugeSource(String doc, DoubleSupplier value) implements Source {}

    /** Whole metrics, whose series are chosen at each scrape. */
    record FamiliesSource(Supplier<List<MetricFamily>> families) implements Source {}

    /** A histogram. */
    record HistogramSource(String doc, HistogramView view) implements Source {}

    boolean has(String label, String value) {
        return value.equals(labels.get(label));
    }
}
