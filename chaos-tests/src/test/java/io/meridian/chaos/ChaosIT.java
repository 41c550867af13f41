// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ContainerCluster;
import io.meridian.chaos.cluster.DockerMissing;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.queue.WorkflowHost;
import io.meridian.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters under load and faults, as processes and in containers. {@code -Dseed=123} repeats the order of the faults.
 *
 * <p>The short runs inject a few fixed faults. The long runs together inject every fault at least once. Each run lasts
 * until the faults that it waits for have been injected, which may take up to four minutes longer than planned.
 */
class ChaosIT {
    private static final Duration SHORT = Duration.ofSeconds(14);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final long seed = Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, 1_000_000));

    @Test
    @Tag("long")
    void processesSurviveALeaderCrashAPauseAndAPartition() throws Exception {
        Path launcher = launcher();
        Path out = out("processes-short");
        try (Cluster cluster = new ProcessCluster(ClusterLayout.of(3, 1), launcher, out)) {
            shortRun(cluster, out, "kill-leader", "pause-follower", "cut-regions");
        }
    }

    @Test
    void containersSurviveALeaderCrashAPauseAndAPartition() throws Exception {
        String image = image();
        Path out = out("containers-short");
        try (Cluster cluster = new ContainerCluster(ClusterLayout.of(3, 1), image, "/data", out)) {
            shortRun(cluster, out, "kill-leader", "pause-learner", "cut-one");
        }
    }

    /** Waits for a late voter and a whole rolling upgrade, with as many other faults as fit in between. */
    @Test
    @Tag("long")
    void processesPassAllChecksFaultDuration() throws Exception {
        Path launcher = launcher();
        Path out = out("processes");
        try (Versions versions = Versions.make(out);
                Cluster cluster = new ProcessCluster(ClusterLayout.of(3, 2), launcher, versions.distributions(), out)) {
            // Replacing a voter blocks the upgrade for half a minute; the container run covers that fault.
            List<Fault> faults = FaultTable.of(cluster).stream()
                    .filter(fault -> !fault.name().equals("replace voter"))
                    .toList();
            List<Fault> upgrade = faults.stream().filter(Fault::isOnce).toList();
            assertAllChecksPass(cluster, new ChaosScenario.Settings(LONG, seed, out, faults, upgrade, true));
        }
    }

    /** Waits for every fault but the upgrade: containers start too slowly for its eight restarts. */
    @Test
    @Tag("long")
    void containersPassAllChecksFaultDuration() throws Exception {
        String image = image();
        Path out = out("containers");
        try (Versions versions = Versions.make(out);
                Cluster cluster =
                        new ContainerCluster(ClusterLayout.of(3, 2), image, "/data", versions.distributions(), out)) {
            List<Fault> faults = FaultTable.of(cluster).stream()
                    .filter(fault -> !fault.isOnce())
                    .toList();
            assertAllChecksPass(cluster, new ChaosScenario.Settings(LONG, seed, out, faults, faults, false));
        }
    }

    /** Databases are created, woken and deleted under faults, and through a failover. */
    @Test
    @Tag("long")
    void tenantsSurviveFaultsAndALostRegion() throws Exception {
        Path launcher = launcher();
        Path out = out("tenants");
        System.out.println("chaos seed " + seed + ", everything is kept in " + out.toAbsolutePath());
        try (ProcessCluster cluster = new ProcessCluster(TenantScenario.LAYOUT, launcher, out)) {
            TenantScenario scenario = new TenantScenario(cluster, seed, System.out::println);

            Report report = scenario.run(scenario.prepareFaults(), Duration.ofSeconds(20), out);

            System.out.println(report.describe());
            assertThat(report.holds())
                    .as("seed " + seed + "\n" + report.describe())
                    .isTrue();
        }
    }

    /** Messages, ticks and workflows go through graceful operations, faults, moves and a restore. */
    @Test
    @Tag("long")
    void theQueueSurvivesFaultsMovesAndARestore() throws Exception {
        Path launcher = launcher();
        WorkflowHost.obstacle(Distribution.root()).ifPresent(Prerequisites::missing);
        Path out = out("queue");
        System.out.println("chaos seed " + seed + ", everything is kept in " + out.toAbsolutePath());
        try (ProcessCluster cluster = new ProcessCluster(QueueScenario.LAYOUT, launcher, out)) {
            QueueScenario scenario = new QueueScenario(cluster, seed, System.out::println);

            Report report = scenario.run(scenario.faults(), Duration.ofSeconds(30), out);

            System.out.println(report.describe());
            assertThat(report.holds())
                    .as("seed " + seed + "\n" + report.describe())
                    .isTrue();
        }
    }

    private void shortRun(Cluster cluster, Path out, String... names) throws IOException, InterruptedException {
        List<Fault> faults = FaultTable.named(FaultTable.of(cluster), List.of(names));
        assertAllChecksPass(cluster, new ChaosScenario.Settings(SHORT, seed, out, faults, faults, false));
    }

    private static Path launcher() {
        return Prerequisites.found(Distribution.launcher(), "chaos on processes: no distribution in server/target");
    }

    private static String image() throws IOException {
        Privileges.docker();
        try {
            return NodeImage.ensure(Distribution.root());
        } catch (DockerMissing e) {
            return Prerequisites.found(Optional.empty(), "chaos in containers: " + e.getMessage());
        }
    }

    private Path out(String kind) throws IOException {
        return OutFolder.fresh(Path.of("target", "chaos"), kind + "-" + seed);
    }

    private void assertAllChecksPass(Cluster cluster, ChaosScenario.Settings settings)
            throws IOException, InterruptedException {
        System.out.println("chaos seed " + seed + ", everything is kept in "
                + settings.out().toAbsolutePath());

        Report report = new ChaosScenario(cluster, settings, System.out::println).run();

        System.out.println(report.describe());
        assertThat(report.holds()).as("seed " + seed + "\n" + report.describe()).isTrue();
    }
}
