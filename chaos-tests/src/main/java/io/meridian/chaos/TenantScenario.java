// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.Devices;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultScheduler;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.fault.Roles;
import io.meridian.chaos.tenants.Auditor;
import io.meridian.chaos.tenants.Loss;
import io.meridian.chaos.tenants.TenantWorkload;
import io.meridian.testkit.Latency;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * A run in which databases are created, changed, put to sleep and deleted: first under faults, then through the loss
 * of a region. An audit follows each of the two phases.
 *
 * <p>Writes {@code tenants.jsonl} and {@code report.txt} to its folder.
 */
final class TenantScenario {
    /** Three nodes in each region, so that every group survives the loss of one. */
    static final ClusterLayout LAYOUT = ClusterLayout.of(3, 3);

    private static final List<String> FAULT_PREFIXES =
            List.of("kill", "pause", "cut", "power loss", "hand over", "distance");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final int FIRST_DATABASES = 6;

    /** Every log that is followed across regions then has a tail that a failover can lose. */
    private static final Latency FAR = new Latency(Duration.ofMillis(30), Duration.ofMillis(30));

    private final ProcessCluster cluster;
    private final long seed;
    private final Consumer<String> log;
    private final TenantWorkload workload;
    private final Auditor auditor;
    private final Map<String, Verdict> verdicts = new LinkedHashMap<>();
    private Loss loss = Loss.NONE;

    /** Takes a cluster of {@link #LAYOUT} that has not been started. The caller closes it. */
    TenantScenario(ProcessCluster cluster, long seed, Consumer<String> log) throws IOException {
        this.cluster = cluster;
        this.seed = seed;
        this.log = new TimedLog(log);
        this.workload = new TenantWorkload(cluster, seed, this.log);
        this.auditor = workload.newAuditor();
    }

    /** The faults of this scenario. Puts the nodes' disks on loop devices if possible, so that they can lose power. */
    List<Fault> prepareFaults() {
        Optional<Devices> devices = cluster.infrastructure()
                .disks()
                .filter(_ -> Devices.areAvailable())
                .map(disks -> Devices.on(disks, cluster.layout().nodes()));
        if (devices.isEmpty()) {
            log.accept("this machine cannot provide power loss: it needs root and loop devices");
        }
        return FaultTable.extended(cluster, devices).stream()
                .filter(fault -> FAULT_PREFIXES.stream().anyMatch(fault.name()::startsWith))
                .toList();
    }

    Report run(List<Fault> faults, Duration faultDuration, Path out) throws IOException, InterruptedException {
        Nodes nodes = new Nodes(cluster);
        cluster.start();
        Verdict start = nodes.awaitReady();
        verdicts.put("start", start);
        if (!start.isBroken()) {
            try {
                injectFaults(faults, faultDuration);
                auditor.audit();
                loseRegion();
                auditor.audit();
                log.accept("waiting until the files of deleted databases are gone");
                verdicts.put("files", auditor.awaitFilesDeleted());
            } catch (RecoveryException broken) {
                verdicts.put("healing", new Verdict.Broken(String.valueOf(broken.getMessage())));
            } finally {
                workload.stop();
            }
            log.accept("checking");
            verdicts.put("digests", auditor.digests());
            verdicts.putAll(workload.check(auditor.audits(), loss, out));
        }
        verdicts.put("processes", nodes.checkNoUnexpectedExit());
        Report report = new Report(verdicts);
        Files.writeString(out.resolve("report.txt"), "seed " + seed + "\n" + report.describe());
        return report;
    }

    private void injectFaults(List<Fault> faults, Duration duration) throws InterruptedException {
        workload.start();
        if (!workload.awaitDatabases(FIRST_DATABASES, START_TIMEOUT)) {
            throw new RecoveryException("the clients could not create their first databases, without any fault");
        }
        FaultScheduler scheduler = new FaultScheduler(
                cluster, Roles.ofBothRegions(cluster), faults, FaultScheduler.Settings.standard(seed), log);
        List<Fault> awaited = faults.stream().filter(FaultTable.FIRST::equals).toList();
        scheduler.run(duration, awaited, new CountDownLatch(1));
        workload.stop();
        log.accept("healed");
        verdicts.put(
                "faults",
                scheduler.injected().isEmpty()
                        ? new Verdict.Broken("no fault was injected")
                        : Verdict.of(
                                scheduler.recoveryFailures(),
                                scheduler.injected().size() + " were injected and healed"));
    }

    /** Four consecutive seeds cover both regions, each as a crash and as a partition. */
    private void loseRegion() throws InterruptedException {
        cluster.infrastructure().network().setLatency(cluster.layout().crossRegionRoutes(), FAR);
        workload.start();
        loss = workload.newOutage().run((seed & 1) == 0, (seed & 2) == 0);
        workload.stop();
        cluster.infrastructure().network().setLatency(cluster.layout().crossRegionRoutes(), Latency.NONE);
    }
}
