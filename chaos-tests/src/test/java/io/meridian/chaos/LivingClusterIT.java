// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Short runs in which members change, keys move, a region is lost, or an operator follows a runbook. All together take
 * ten minutes, so the seed chooses one, unless {@code -Dliving.all} is given; {@code -Dseed=123} repeats the choice and
 * the faults.
 */
class LivingClusterIT {
    private static final long SEED =
            Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, 1_000_000));

    static List<String> runs() {
        List<String> all = List.of(
                "--members --devices --minutes=0.75 --seed=" + SEED,
                "--moves --minutes=0.75 --seed=" + SEED,
                "--replicas --minutes=0.75 --seed=" + SEED,
                "--lost-region --minutes=0.75 --seed=" + SEED,
                "--runbook=runaway-client,backup-that-is-late,change-that-does-not-end,slow-disk,certificate-that-ends",
                "--runbook=lost-disk,lost-region,lost-node");
        return Boolean.getBoolean("living.all") ? all : List.of(all.get(Math.floorMod(SEED, all.size())));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void everyPromiseIsKept(String options) {
        var _ = Needs.found(Distribution.launcher(), "chaos " + options + ": no distribution in server/target");
        if (!"root".equals(System.getProperty("user.name"))) {
            Needs.missing("chaos " + options + ": only root can mount disks");
        }

        assertThat(ChaosMain.execute(options.split(" ")))
                .as("bin/meridian chaos %s; its report is printed above", options)
                .isZero();
    }
}
