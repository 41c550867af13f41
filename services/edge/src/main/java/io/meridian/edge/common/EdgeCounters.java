// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/** The counters and gauges of one edge. Safe for any thread. */
public final class EdgeCounters {
    private final Map<EdgeEvent, LongAdder> totals = new EnumMap<>(EdgeEvent.class);
    private final Map<EdgeGauge, LongSupplier> gauges = new ConcurrentHashMap<>();

    public EdgeCounters() {
        for (EdgeEvent event : EdgeEvent.values()) {
            totals.put(event, new LongAdder());
        }
    }

    public void count(EdgeEvent event) {
        add(event, 1);
    }

    public void add(EdgeEvent event, long times) {
        adderOf(event).add(times);
    }

    public long total(EdgeEvent event) {
        return adderOf(event).sum();
    }

    private LongAdder adderOf(EdgeEvent event) {
        return Objects.requireNonNull(totals.get(event));
    }

    /** Registers the source of a gauge, which must be fast and thread-safe. */
    public void observe(EdgeGauge gauge, LongSupplier source) {
        gauges.put(gauge, source);
    }

    /** The current value; 0 until the gauge has a source. */
    public long value(EdgeGauge gauge) {
        return gauges.getOrDefault(gauge, () -> 0).getAsLong();
    }
}
