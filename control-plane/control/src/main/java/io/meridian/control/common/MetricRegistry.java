// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Registers metrics whose values are read at each scrape.
 *
 * <p>Suppliers must be fast and thread-safe. Registering the same name and labels again replaces the earlier series.
 */
public interface MetricRegistry {
    /** Registers a monotonic counter. */
    void count(String name, String doc, Map<String, String> labels, LongSupplier value);

    void gauge(String name, String doc, Map<String, String> labels, DoubleSupplier value);
}
