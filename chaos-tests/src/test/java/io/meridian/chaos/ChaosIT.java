// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ContainerCluster;
import io.meridian.chaos.cluster.Docker;
import io.meridian.chaos.cluster.DockerMissing;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/**
 * Every fault at least once: the late voter and a whole upgrade on processes, among as many other faults as come
 * meanwhile, and all the others in containers. {@code -Dseed=123} repeats a run's faults.
 */
class ChaosIT {
    /**
     * At least; a run goes on until its faults have struck, for up to four minutes more. Both together take less than
     * eight minutes where nothing else needs the cores; that is not asserted, as no time is.
     */
    private static final Duration UNDER_FAULTS = Duration.ofSeconds(60);

    private final long seed = Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, 1_000_000));

    @Test
    void processesUnderFaultsKeepEveryPromise() throws Exception {
        Optional<Path> launcher = Distribution.launcher();
        if (launcher.isEmpty()) {
            Needs.missing("chaos on processes: no distribution in server/target");
        }
        Path out = out("processes");
        try (Versions versions = Versions.make(out);
                Cluster cluster = new ProcessCluster(
                        ClusterLayout.of(3, 2), launcher.orElseThrow(), versions.distributions(), out)) {
            // While a voter is replaced, for half a minute, none can be upgraded; the other run has that.
            List<Fault> faults = FaultTable.of(cluster).stream()
                    .filter(fault -> !fault.name().equals("replace voter"))
                    .toList();
            List<Fault> upgrade = faults.stream().filter(Fault::isOnce).toList();
            keepsEveryPromise(cluster, new ChaosScenario.Settings(UNDER_FAULTS, seed, out, faults, upgrade, true));
        }
    }

    @Test
    void containersUnderFaultsKeepEveryPromise() throws Exception {
        String image = "";
        try {
            Docker.ensure();
            image = NodeImage.ensure(Distribution.root());
        } catch (DockerMissing e) {
            Needs.missing("chaos in containers: " + e.getMessage());
        }
        Path out = out("containers");
        try (Versions versions = Versions.make(out);
                Cluster cluster =
                        new ContainerCluster(ClusterLayout.of(3, 2), image, "/data", versions.distributions(), out)) {
            // A node starts slowly here: with the upgrade's eight starts, the others would not all come in time.
            List<Fault> faults = FaultTable.of(cluster).stream()
                    .filter(fault -> !fault.isOnce())
                    .toList();
            keepsEveryPromise(cluster, new ChaosScenario.Settings(UNDER_FAULTS, seed, out, faults, faults, false));
        }
    }

    private Path out(String kind) throws IOException {
        return OutFolder.fresh(Path.of("target", "chaos"), kind + "-" + seed);
    }

    private void keepsEveryPromise(Cluster cluster, ChaosScenario.Settings settings)
            throws IOException, InterruptedException {
        System.out.println("chaos seed " + seed + ", everything is kept in "
                + settings.out().toAbsolutePath());

        Report report = new ChaosScenario(cluster, settings, System.out::println).run();

        System.out.println(report.inWords());
        assertThat(report.holds()).as("seed " + seed + "\n" + report.inWords()).isTrue();
    }
}
