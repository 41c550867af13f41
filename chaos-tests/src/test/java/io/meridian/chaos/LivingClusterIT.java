// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.cluster.Devices;
import io.meridian.chaos.cluster.Disks;
import io.meridian.chaos.queue.WorkflowHost;
import io.meridian.testkit.Prerequisites;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Chaos runs in which members change, keys move or a region is lost, some with Kafka clients. {@code -Dseed=123}
 * repeats their faults.
 */
@Tag("long")
class LivingClusterIT {
    private static final long SEED =
            Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, 1_000_000));

    static List<String> runs() {
        return List.of(
                "--members --topics --devices --minutes=0.75 --seed=" + SEED,
                "--moves --topics --minutes=1.5 --seed=" + SEED,
                "--replicas --minutes=0.75 --seed=" + SEED,
                "--edges --minutes=1 --seed=" + SEED,
                "--lost-region --topics --minutes=0.75 --seed=" + SEED,
                "--survive-region --voters=1 --learners=1 --minutes=2 --seed=" + SEED,
                "--combined --minutes=0 --seed=" + SEED);
    }

    @ParameterizedTest
    @MethodSource("runs")
    void allChecksPass(String options) throws IOException {
        var _ = Prerequisites.found(Distribution.launcher(), "chaos " + options + ": no distribution in server/target");
        Program.require("redis-cli", "apt install redis-tools");
        if (options.contains("--devices") && !Devices.areAvailable()) {
            Prerequisites.unsupported("chaos " + options + ": the kernel offers no loop devices to this user");
        }
        if (options.contains("--survive-region")) {
            WorkflowHost.obstacle(Distribution.root()).ifPresent(Prerequisites::missing);
        }
        Path parent = Path.of("target", "chaos");
        Privileges.disks(Disks.of(parent.resolve("probe"), List.of("disk"))).close();
        Path out = OutFolder.fresh(parent, "living").toAbsolutePath();

        int status = ChaosMain.execute(Stream.concat(Stream.of(options.split(" ")), Stream.of("--out=" + out))
                .toArray(String[]::new));

        String report = Files.readString(out.resolve("report.txt"));
        // An undecided check fails too: it may mean that the cluster has stalled.
        assertThat(status).as("bin/meridian chaos %s%n%s", options, report).isZero();
    }
}
