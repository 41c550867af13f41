// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.runbook.Drill;
import io.meridian.chaos.runbook.Drills;
import io.meridian.testkit.Prerequisites;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Runs the drill of every runbook on one cluster, and reports each as a test. */
@Tag("long")
class DrillsIT {
    @TestFactory
    Stream<DynamicTest> clusterBehavesAsTheRunbooksDescribe() throws IOException {
        Path launcher = Prerequisites.found(Distribution.launcher(), "drills: no distribution in server/target");
        Program.require("redis-cli", "apt install redis-tools");
        Path out = OutFolder.fresh(Path.of("target", "chaos"), "runbooks").toAbsolutePath();

        Report report = DrillScenario.run(Drills.of(Distribution.root()), launcher, Map.of(), out, System.out::println);

        return report.verdicts().entrySet().stream()
                .map(drill -> DynamicTest.dynamicTest(drill.getKey(), () -> check(drill.getKey(), drill.getValue())));
    }

    private static void check(String name, Verdict verdict) {
        if (verdict instanceof Verdict.Undecided(String reason)
                && reason.startsWith(Drill.UnsupportedException.PREFIX)) {
            // Anything else that a drill can lack is a privilege or a kernel feature.
            if (reason.contains("libfaketime")) {
                Prerequisites.missing(name + ": " + reason);
            }
            Prerequisites.unsupported(name + ": " + reason);
        }
        assertThat(verdict).as(name).isInstanceOf(Verdict.Holds.class);
    }
}
