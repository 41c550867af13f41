// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.control.usage.ActivitySample.Commands;
import io.meridian.control.usage.BudgetThrottle;
import io.meridian.control.usage.ClusterStatistics;
import io.meridian.control.usage.DatabaseUsage;
import io.meridian.control.usage.Months;
import io.meridian.control.usage.Prices;
import io.meridian.control.usage.TimeSeries;
import io.meridian.control.usage.UsageTotals;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.TopicUsage;
import io.meridian.http.Response;
import io.meridian.metadata.Database;
import io.meridian.router.stats.ActivityCounts;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Renders one database's statistics in Prometheus format.
 *
 * <p>Only replicated figures are counters. A sum of the nodes' own counts would drop whenever one node is silent, and
 * Prometheus would take that for a reset; those figures are gauges over the last minute.
 */
final class TenantExposition {
    private static final String PREFIX = "meridian_tenant_";
    private static final List<Double> QUANTILES = List.of(0.5, 0.9, 0.99, 0.999);

    private final Labels labels;
    private final MetricSnapshots.Builder all = MetricSnapshots.builder();

    /**
     * What the statistics lack about a database's topics.
     *
     * @param diskQuotaBytes 0 for no limit
     * @param lags by consumer group; empty if they could not be read
     */
    record Topics(long diskQuotaBytes, Optional<Map<String, Long>> lags) {}

    private TenantExposition(Database database) {
        this.labels = Labels.of("database", database.name());
    }

    static Response of(
            Database database, ClusterStatistics.Statistics statistics, Topics topics, Optional<Prices> prices) {
        TenantExposition page = new TenantExposition(database);
        YearMonth month = Months.ofDay(statistics.today());
        page.addActivity(statistics.series());
        statistics.recorded().ifPresent(usage -> page.addUsage(usage, month));
        statistics.recorded().ifPresent(usage -> page.addQueue(usage.in(month).queue(), usage.queueStatus()));
        statistics.recorded().ifPresent(usage -> page.addTopics(usage.in(month), usage.topics(), topics));
        prices.ifPresent(list -> statistics
                .current()
                .ifPresent(usage -> page.addCost(
                        database, list.costOf(usage.in(month), month).total())));
        database.maxMemory()
                .ifPresent(bytes -> page.gauge("size_limit_bytes", "The database's own memory limit.", (double) bytes));
        boolean isComplete = statistics.recorded().isPresent()
                && statistics.series().missingNodes().isEmpty()
                && topics.lags.isPresent();
        page.gauge(
                "complete",
                "1 if every node and group has contributed to these metrics. If a group has not, its "
                        + "metrics are absent.",
                isComplete ? 1 : 0);

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(out, page.all.build());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Response.of(HttpResponseStatus.OK, PrometheusTextFormatWriter.CONTENT_TYPE, out.toByteArray())
                .withHeader("cache-control", "no-store");
    }

    private void addActivity(TimeSeries series) {
        TimeSeries.Point minute = series.whole();
        gauge("connections", "Open connections on all nodes.", (double) series.connections());
        gauges(
                "command_rate",
                "Commands per second in the last minute.",
                "kind",
                Map.of(
                        "read", minute.rate(ActivityCounts.READS),
                        "write", minute.rate(ActivityCounts.WRITES),
                        "other", minute.rate(ActivityCounts.OTHERS)));
        gauges(
                "lookup_rate",
                "Keys that reads looked up, per second in the last minute.",
                "result",
                Map.of("hit", minute.rate(ActivityCounts.HITS), "miss", minute.rate(ActivityCounts.MISSES)));
        Map<String, Commands> kinds = Map.of("read", Commands.READS, "write", Commands.WRITES);
        SummarySnapshot.Builder latency = SummarySnapshot.builder()
                .name(PREFIX + "latency_seconds")
                .help("Time from the acceptance of a command to its reply, in the last minute.");
        kinds.forEach((kind, commands) -> {
            Quantiles.Builder quantiles = Quantiles.builder();
            QUANTILES.forEach(
                    quantile -> quantiles.quantile(quantile, minute.sample().quantileSeconds(commands, quantile)));
            latency.dataPoint(SummarySnapshot.SummaryDataPointSnapshot.builder()
                    .labels(labels.add("kind", kind))
                    .quantiles(quantiles.build())
                    .build());
        });
        all.metricSnapshot(latency.build());
    }

    private void addUsage(DatabaseUsage usage, YearMonth month) {
        UsageTotals totals = usage.in(month);
        Amounts traffic = totals.traffic();
        gauge("keys", "Keys, including expired ones that are not removed yet.", (double) usage.keys());
        gauge("size_bytes", "The size of the keys and values in one replica.", (double) usage.bytes());
        counters(
                "commands",
                "Commands in the current month.",
                Map.of(
                        labels.add("kind", "read"), (double) traffic.reads(),
                        labels.add("kind", "write"), (double) traffic.writes(),
                        labels.add("kind", "other"), (double) traffic.others()));
        counters("scripts", "The reads and writes of the current month that ran a script.", Map.of(labels, (double)
                traffic.scripts()));
        counters(
                "bandwidth_bytes",
                "Bytes exchanged with clients in the current month.",
                Map.of(
                        labels.add("direction", "received"), (double) traffic.receivedBytes(),
                        labels.add("direction", "sent"), (double) traffic.sentBytes()));
        // A gauge, because it falls when the old keys of a move are refunded.
        gauge(
                "storage_byte_seconds",
                "The size, integrated over the current month.",
                totals.byteSeconds().doubleValue());
    }

    private void addQueue(DailyCounts counts, QueueUsage.Status status) {
        counters(
                "queue_messages",
                "Messages in the current month, by what has happened to them.",
                Map.of(
                        labels.add("event", "published"), (double) counts.published(),
                        labels.add("event", "delivered"), (double) counts.delivered(),
                        labels.add("event", "failed"), (double) counts.failed(),
                        labels.add("event", "canceled"), (double) counts.canceled()));
        counters("queue_attempts", "Delivery attempts in the current month.", Map.of(labels, (double)
                counts.attempts()));
        counters("queue_bytes", "The bodies of the current month's messages.", Map.of(labels, (double) counts.bytes()));
        gauge("queue_backlog", "Messages that wait, whether or not they are due.", (double) status.backlog());
        gauge("queue_dead_letters", "Messages that have failed for good.", (double) status.deadLetters());
        gauge("queue_paused", "1 while the queue delivers nothing.", status.pause() == QueueUsage.Pause.NONE ? 0 : 1);
    }

    private void addTopics(UsageTotals month, TopicUsage.Report now, Topics more) {
        counters(
                "topic_records",
                "Records in the current month.",
                Map.of(
                        labels.add("event", "produced"),
                        (double) month.topics().producedRecords(),
                        labels.add("event", "consumed"),
                        (double) month.traffic().consumedRecords()));
        counters("topic_produced_bytes", "The batches of the current month's records.", Map.of(labels, (double)
                month.topics().producedBytes()));
        counters(
                "topic_disk_byte_seconds",
                "The size of the records, integrated over the current month.",
                Map.of(labels, month.topics().diskByteSeconds().doubleValue()));
        gauge("topics", "The database's topics.", now.topics());
        gauge("topic_partitions", "The partitions of all topics.", now.partitions());
        gauge("topic_disk_bytes", "The size of the records in one replica.", (double) now.diskBytes());
        if (more.diskQuotaBytes > 0) {
            gauge("topic_disk_limit_bytes", "The disk quota of the topics.", (double) more.diskQuotaBytes);
        }
        more.lags.ifPresent(lags -> gauges(
                "consumer_lag_records",
                "The offsets that a consumer group has yet to commit, for the groups with the highest "
                        + "lag. Only while the database has recent records.",
                "consumer_group",
                lags.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, lag -> lag.getValue().doubleValue()))));
    }

    private void addCost(Database database, BigDecimal cost) {
        gauge(
                "cost",
                "The cost of the current month so far, in the cluster's currency. Only with prices.",
                cost.doubleValue());
        BudgetThrottle.budgetOf(database)
                .ifPresent(budget ->
                        gauge("budget", "The monthly cost at which the database is throttled.", budget.doubleValue()));
    }

    private void gauge(String name, String help, double value) {
        gauges(name, help, Map.of(labels, value));
    }

    private void gauges(String name, String help, String label, Map<String, Double> values) {
        gauges(
                name,
                help,
                values.entrySet().stream()
                        .collect(Collectors.toMap(entry -> labels.add(label, entry.getKey()), Map.Entry::getValue)));
    }

    private void gauges(String name, String help, Map<Labels, Double> values) {
        GaugeSnapshot.Builder family =
                GaugeSnapshot.builder().name(PREFIX + name).help(help);
        values.forEach((series, value) -> family.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(series)
                .value(value)
                .build()));
        all.metricSnapshot(family.build());
    }

    private void counters(String name, String help, Map<Labels, Double> values) {
        CounterSnapshot.Builder family =
                CounterSnapshot.builder().name(PREFIX + name).help(help);
        values.forEach((series, value) -> family.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(series)
                .value(value)
                .build()));
        all.metricSnapshot(family.build());
    }
}
