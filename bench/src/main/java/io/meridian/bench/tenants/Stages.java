// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.system.Folders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sets up the clusters for the selected parts, and runs their trials. One stage's clusters run at a time. */
final class Stages {
    private static final int VOTERS = 3;

    private final Setup setup;
    private final Set<Part> parts;
    private final Report report;

    Stages(Setup setup, Set<Part> parts, Report report) {
        this.setup = setup;
        this.parts = parts;
        this.report = report;
    }

    /** The parts {@code create} and {@code neighbour}, on three nodes that grow through all sizes. */
    void runOnGrowingCluster() throws IOException, InterruptedException {
        try (TenantCluster cluster = TenantCluster.start(setup, "cluster", VOTERS, "")) {
            report.announce("warming up three nodes");
            cluster.growWithDataTo(Setup.BASELINE);
            NeighbourTrial neighbour = new NeighbourTrial(cluster);
            if (parts.contains(Part.NEIGHBOUR)) {
                var _ = neighbour.run(Setup.BASELINE, setup.time());
            }
            CreateTrial baseline = null;
            if (parts.contains(Part.CREATE)) {
                var _ = CreateTrial.run(cluster, setup.time().multipliedBy(2));
                baseline = CreateTrial.run(cluster, setup.time());
            }
            for (int size : setup.sizes()) {
                report.announce("growing three nodes to " + size + " databases");
                cluster.growWithDataTo(size);
                report.announce("measuring them");
                measureAt(size, cluster, baseline, neighbour);
            }
        }
    }

    private void measureAt(int size, TenantCluster cluster, @Nullable CreateTrial baseline, NeighbourTrial neighbour)
            throws IOException, InterruptedException {
        if (baseline != null) {
            report.measure(
                    Part.CREATE, () -> CreateTrial.run(cluster, setup.time()).rows(size, baseline));
        }
        if (parts.contains(Part.NEIGHBOUR)) {
            report.measure(Part.NEIGHBOUR, () -> neighbour.run(size, setup.time()));
        }
    }

    /** The parts {@code idle} and {@code wake}, on a single node for each size. */
    void runOnSingleNodes(int wakeMebibytes) throws IOException, InterruptedException {
        List<TenantCluster> clusters = new ArrayList<>();
        try {
            for (int size : parts.contains(Part.IDLE) ? setup.baselineAndSizes() : setup.sizes()) {
                report.announce("preparing a node with " + size + " sleeping databases");
                clusters.add(TenantCluster.start(setup, "single-" + size, 1, ""));
                clusters.getLast().growWithDataTo(size);
                clusters.getLast().restartAsleep();
            }
            if (parts.contains(Part.IDLE)) {
                report.announce("measuring the idle nodes");
                IdleTrial idle = new IdleTrial(setup, clusters);
                report.measure(Part.IDLE, idle::starts);
                report.measure(Part.IDLE, idle::cpu);
                report.measure(Part.IDLE, idle::scrapes);
                // Other processes do not affect the heap.
                idle.heap().forEach(row -> report.add(Part.IDLE, row, true));
                clusters.removeFirst().close();
            }
            if (parts.contains(Part.WAKE)) {
                wake(clusters, new WakeTrial(setup, wakeMebibytes));
            }
        } finally {
            clusters.forEach(TenantCluster::close);
        }
    }

    /** Each first wake takes a restart, so the types without a target are measured only on the largest node. */
    private void wake(List<TenantCluster> clusters, WakeTrial trial) throws IOException, InterruptedException {
        if (!trial.measureRedis()) {
            report.announce("redis-server is not on the path, so the wakes have no baseline");
        }
        while (!clusters.isEmpty()) {
            TenantCluster cluster = clusters.getFirst();
            report.announce("waking databases beside " + cluster.tenants().size() + " others");
            Map<WakeData, Tenant> tenants = trial.prepare(
                    cluster,
                    Stream.of(WakeData.values())
                            .filter(data -> data.hasTarget() || clusters.size() == 1)
                            .toList());
            report.measure(Part.WAKE, () -> trial.run(cluster, tenants));
            clusters.removeFirst().close();
        }
    }

    /** The part {@code overcommit} at one size, on a new single node. */
    void runOvercommitted(int size, int heapMebibytes, double heaps) throws IOException, InterruptedException {
        report.announce("overcommitting a node with " + size + " databases");
        String name = "overcommit-" + size;
        try (TenantCluster cluster =
                TenantCluster.start(setup, name, 1, "-Xms%1$dm -Xmx%1$dm".formatted(heapMebibytes))) {
            cluster.growTo(size);
            report.measure(Part.OVERCOMMIT, new OvercommitTrial(cluster, heapMebibytes * Setup.MIB, heaps)::run);
        }
        if (!setup.workspace().isProfiled()) {
            // Gigabytes, which the kernel would otherwise write out during the next measurement.
            Folders.delete(setup.workspace().folder().resolve(name));
        }
    }
}
