// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.load.Workers;
import io.meridian.bench.machine.ThreadTimes;
import io.meridian.bench.system.HeapProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares single nodes whose databases are all asleep with one that has {@link Setup#BASELINE} databases. */
final class IdleTrial {
    private static final double START_RATIO_MAX = 1.5;
    private static final double CPU_RATIO_MAX = 1.2;
    private static final double HEAP_KIB_MAX = 10;
    private static final double METRICS_MILLIS_MAX = 100;
    /** With fewer databases, the variation of the heap between two JVMs is too large a part of the difference. */
    private static final int HEAP_DATABASES_MIN = 1_000;

    private static final int SCRAPES = 9;

    /** A figure of one node. */
    private interface Probe {
        double of(TenantCluster cluster) throws IOException, InterruptedException;
    }

    private final Setup setup;
    private final List<TenantCluster> clusters;

    /** @param clusters running single nodes, the baseline first */
    IdleTrial(Setup setup, List<TenantCluster> clusters) {
        this.setup = setup;
        this.clusters = clusters;
    }

    /** Times the start of one node at a time while the others are stopped, and leaves all of them running. */
    List<Row> starts() throws IOException, InterruptedException {
        List<Samples> millis = clusters.stream().map(_ -> new Samples()).toList();
        for (TenantCluster cluster : clusters) {
            cluster.stop();
        }
        for (int round = 0; round < setup.rounds(); round++) {
            for (int i = 0; i < clusters.size(); i++) {
                long started = System.nanoTime();
                clusters.get(i).launch();
                millis.get(i).add(Samples.millisSince(started));
                clusters.get(i).stop();
            }
        }
        // Together, so that they have the same age when their CPU time is compared.
        Workers.run(clusters.size(), clusters.size(), i -> clusters.get(i).launch());
        return rows("start", millis.stream().map(Samples::median).toList(), "ms")
                .map(row -> row.expectRatio(Relation.AT_MOST, START_RATIO_MAX))
                .toList();
    }

    /** All nodes are measured during the same interval. */
    List<Row> cpu() throws IOException, InterruptedException {
        Thread.sleep(setup.time().multipliedBy(4)); // lets the work after a start end
        List<ThreadTimes> before = new ArrayList<>();
        for (TenantCluster cluster : clusters) {
            before.add(ThreadTimes.read(cluster.node().pid()));
        }
        Thread.sleep(setup.time().multipliedBy(5)); // the measurement interval
        List<Double> millisPerSecond = each(cluster -> 1e3
                * before.get(clusters.indexOf(cluster))
                        .coresUntil(ThreadTimes.read(cluster.node().pid())));
        return rows("idle CPU", millisPerSecond, "ms/s")
                .map(row -> row.expectRatio(Relation.AT_MOST, CPU_RATIO_MAX))
                .toList();
    }

    List<Row> scrapes() throws IOException, InterruptedException {
        List<Double> millis = each(cluster -> {
            Samples samples = new Samples();
            for (int i = 0; i < SCRAPES; i++) {
                long started = System.nanoTime();
                var _ = TenantCluster.metrics(cluster.node());
                samples.add(Samples.millisSince(started));
            }
            return samples.median();
        });
        return rows("`/metrics`", millis, "ms")
                .map(row -> row.expect(Relation.BELOW, METRICS_MILLIS_MAX))
                .toList();
    }

    List<Row> heap() throws IOException, InterruptedException {
        List<Double> bytes = each(cluster -> {
            if (cluster.sleeping() < cluster.tenants().size()) {
                throw new IOException("idle databases have woken");
            }
            return (double) HeapProbe.liveBytes(cluster.node().pid());
        });
        List<Row> rows = new ArrayList<>(rows(
                        "live heap",
                        bytes.stream().map(live -> live / Setup.MIB).toList(),
                        "MiB")
                .toList());
        for (int i = 1; i < clusters.size(); i++) {
            int databases = clusters.get(i).tenants().size();
            if (databases >= HEAP_DATABASES_MIN) {
                rows.add(heapPerDatabase(databases, bytes.get(i), bytes.getFirst()));
            }
        }
        return rows;
    }

    static Row heapPerDatabase(int databases, double bytes, double baselineBytes) {
        return Row.of(
                        "heap per idle database",
                        databases,
                        (bytes - baselineBytes) / 1024 / (databases - Setup.BASELINE),
                        "KiB")
                .expect(Relation.BELOW, HEAP_KIB_MAX);
    }

    private List<Double> each(Probe probe) throws IOException, InterruptedException {
        List<Double> figures = new ArrayList<>();
        for (TenantCluster cluster : clusters) {
            figures.add(probe.of(cluster));
        }
        return figures;
    }

    private Stream<Row> rows(String title, List<Double> figures, String unit) {
        return IntStream.range(1, clusters.size())
                .mapToObj(i -> Row.of(title, clusters.get(i).tenants().size(), figures.get(i), unit)
                        .beside(Setup.BASELINE_NAME, figures.getFirst()));
    }
}
