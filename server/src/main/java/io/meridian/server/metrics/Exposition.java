// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Renders metrics in Prometheus format with Micrometer. Not thread-safe, except for {@link #scrape}. */
final class Exposition implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<String, Histograms> histograms = new HashMap<>();
    private final Map<Series, Meter> meters = new HashMap<>();
    private final JvmGcMetrics garbage = new JvmGcMetrics();

    /** @param hasProcess whether to include JVM and process metrics: memory, GC, threads, CPU, open files and uptime */
    Exposition(boolean hasProcess) {
        if (hasProcess) {
            new JvmMemoryMetrics().bindTo(registry);
            garbage.bindTo(registry);
            new JvmThreadMetrics().bindTo(registry);
            new JvmInfoMetrics().bindTo(registry);
            new ClassLoaderMetrics().bindTo(registry);
            new ProcessorMetrics().bindTo(registry);
            new FileDescriptorMetrics().bindTo(registry);
            new UptimeMetrics().bindTo(registry);
        }
    }

    /** Registers a series, replacing an equal one. The caller must retain the source: Micrometer holds it weakly. */
    void register(Series series, Series.Source source) {
        Meter earlier = meters.remove(series);
        if (earlier != null) {
            // Otherwise Micrometer would keep the earlier meter and ignore the new one.
            registry.remove(earlier);
        }
        switch (source) {
            case Series.CounterSource(String doc, DoubleSupplier value) ->
                meters.put(
                        series,
                        FunctionCounter.builder(series.name(), value, DoubleSupplier::getAsDouble)
                                .description(doc)
                                .tags(tags(series.labels()))
                                .register(registry));
            case Series.GaugeSource(String doc, DoubleSupplier value) ->
                meters.put(
                        series,
                        Gauge.builder(series.name(), value, DoubleSupplier::getAsDouble)
                                .description(doc)
                                .tags(tags(series.labels()))
                                .register(registry));
            case Series.HistogramSource(String doc, HistogramView view) ->
                histograms(series.name(), doc).add(labels(series.labels()), view);
            case Series.FamiliesSource(Supplier<List<MetricFamily>> families) -> {
                MultiCollector collector = () -> new MetricSnapshots(
                        families.get().stream().map(Exposition::snapshot).toList());
                registry.getPrometheusRegistry().register(collector);
            }
        }
    }

    private static MetricSnapshot snapshot(MetricFamily family) {
        MetricMetadata metadata = new MetricMetadata(family.name().replace('.', '_'), family.doc());
        Stream<Map.Entry<Map<String, String>, Long>> values = family.values().entrySet().stream();
        return switch (family.type()) {
            case COUNTER ->
                new CounterSnapshot(
                        metadata,
                        values.map(one -> new CounterDataPointSnapshot(one.getValue(), labels(one.getKey()), null, 0))
                                .toList());
            case GAUGE ->
                new GaugeSnapshot(
                        metadata,
                        values.map(one -> new GaugeDataPointSnapshot(one.getValue(), labels(one.getKey()), null))
                                .toList());
        };
    }

    private Histograms histograms(String name, String doc) {
        return histograms.computeIfAbsent(name, _ -> {
            Histograms all = new Histograms(name.replace('.', '_'), doc);
            registry.getPrometheusRegistry().register(all);
            return all;
        });
    }

    /** Removes all series whose label has this value. */
    void remove(String label, String value) {
        meters.forEach((series, meter) -> {
            if (series.has(label, value)) {
                registry.remove(meter);
            }
        });
        meters.keySet().removeIf(series -> series.has(label, value));
        histograms.values().forEach(all -> all.remove(label, value));
    }

    String scrape() {
        return registry.scrape();
    }

    @Override
    public void close() {
        garbage.close();
        registry.close();
    }

    private static List<Tag> tags(Map<String, String> labels) {
        List<Tag> tags = new ArrayList<>();
        new TreeMap<>(labels).forEach((name, value) -> tags.add(Tag.of(name, value)));
        return tags;
    }

    private static Labels labels(Map<String, String> labels) {
        TreeMap<String, String> sorted = new TreeMap<>(labels);
        return Labels.of(sorted.keySet().toArray(String[]::new), sorted.values().toArray(String[]::new));
    }
}
