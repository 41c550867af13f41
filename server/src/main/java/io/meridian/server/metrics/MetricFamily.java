// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import java.util.Map;

/**
 * All series of one metric at the time of a scrape, for a metric whose labels change at run time.
 *
 * @param name in the dotted form of {@link Meters}
 * @param values by label set
 */
public record MetricFamily(String name, String doc, Type type, Map<Map<String, String>, Long> values) {
    /** The Prometheus type of a metric. */
    public enum Type {
        COUNTER,
        GAUGE
    }
}
