// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.runbook.Drill;
import io.meridian.chaos.runbook.Drills;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The drills that start no program but redis-cli; {@code bin/meridian chaos --runbook all} has the others too. */
class DrillsIT {
    private static final List<String> QUICK = List.of("wrong-clock", "full-disk", "big-key", "hot-key");

    @Test
    void theClusterDoesAsTheRunbooksSay() throws IOException {
        Path launcher = Needs.found(Distribution.launcher(), "drills: no distribution in server/target");
        Needs.program("redis-cli");
        Path out = OutFolder.fresh(Path.of("target", "chaos"), "runbooks");
        Map<String, Drill> drills = Drills.named(Drills.of(Distribution.root()), QUICK);

        Report report = DrillScenario.run(drills, launcher, Map.of(), out, System.out::println);

        assertThat(report.verdicts().values()).as(report.inWords()).noneMatch(Verdict::isBroken);
        if (!report.holds()) {
            Needs.missing("some drills:\n" + report.inWords());
        }
    }
}
