// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation;

import static io.meridian.simulation.Simulator.MODULE;
import static io.meridian.simulation.Simulator.build;
import static io.meridian.simulation.Simulator.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.simulation.campaign.Failure;
import io.meridian.simulation.campaign.Mutant;
import io.meridian.simulation.campaign.Worker;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.RandomPlans;
import io.meridian.simulation.plan.Shape;
import io.meridian.simulation.plan.Step;
import io.meridian.simulation.plan.Target;
import io.meridian.simulation.plan.Trigger;
import io.meridian.simulation.plan.Tuning;
import io.meridian.simulation.scenario.Report;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the simulator. Its failures are kept in {@code simulation/target/runs}. */
class SimulationIT {

    private static final List<Long> FIXED_SEEDS = List.of(1L, 2L);
    private static final int SCHEDULES = 3;
    private static final int MUTANT_SCHEDULES = 30;

    private static long hashOfPassed(Worker worker, Plan plan) throws IOException {
        Report report = worker.run(plan, false);
        String explanation = report.hasPassed()
                ? ""
                : new Failure(plan, report).save(MODULE.resolve("target/runs/" + plan.seed()), "");
        assertThat(explanation).isEmpty();
        assertThat(report.acknowledgedWrites()).isPositive();
        return report.hash();
    }

    /** The second JVM runs the batch backwards, so that no scenario may depend on those before it. */
    @Test
    void aFixedBatchPassesWithEqualHashesInTwoJvms() throws IOException {
        List<List<Long>> hashes = new ArrayList<>();
        for (List<Long> seeds : List.of(FIXED_SEEDS, FIXED_SEEDS.reversed())) {
            hashes.add(new ArrayList<>());
            try (Worker worker = new Worker(build())) {
                for (long seed : seeds) {
                    hashes.getLast().add(hashOfPassed(worker, RandomPlans.of(seed)));
                }
            }
        }

        assertThat(hashes.getFirst())
                .doesNotHaveDuplicates()
                .isEqualTo(hashes.getLast().reversed());
    }

    @Test
    @Tag("long")
    void theExampleCrashesANodeInsideASwitchAndPassesOnSeveralSchedules() {
        String plan = MODULE.resolve("examples/crash-in-a-switch.json").toString();

        assertThat(simulate("--plan", plan).output())
                .contains("passed", "move + crash")
                .doesNotContain("not fired");
        Simulator.Run several = simulate("--plan", plan, "--scenarios", "2", "--workers", "1");
        assertThat(several.status()).as(several.output()).isZero();
        assertThat(several.output()).contains("2 scenarios");
    }

    /** With these round trips, overlapping candidates would split a third of the elections. */
    @Test
    @Tag("long")
    void fiveVotersElectALeaderInOneRoundAfterAnOutageOfTheirHome() throws IOException {
        Shape shape = new Shape(List.of(2, 2, 1), 1, 160, 1_800, true, Shape.Spread.ALL);
        int splits = 0;
        try (Worker worker = new Worker(build())) {
            for (int seed = 0; seed < 16; seed++) {
                Step outage = new Step(
                        Trigger.IDLE, 2_000 + 37 * seed, Action.REGION_OUTAGE, Target.DATABASE_LEADER, 0, seed, 300);
                Report report =
                        worker.run(new Plan(seed, Tuning.STANDARD, shape, 1, List.of(), false, List.of(outage)), true);

                assertThat(report.violated()).as("seed " + seed).isNull();
                assertThat(report.timeline()).anyMatch(line -> line.endsWith("ms into the outage"));
                splits += report.timeline().stream().anyMatch(line -> line.contains("reaching vote timeout")) ? 1 : 0;
            }
        }
        assertThat(splits).isLessThan(5);
    }

    @Test
    @Tag("long")
    void aGroupSurvivesTheOutageOfARegionWhileItsVotersAreReplaced() throws IOException {
        int survived = 0;
        try (Worker worker = new Worker(build())) {
            for (Plan plan : LongStream.iterate(0, seed -> seed + 1)
                    .mapToObj(RandomPlans::of)
                    .filter(plan -> plan.steps().stream()
                            .anyMatch(step ->
                                    step.trigger() == Trigger.VOTERS_CHANGING && step.action() == Action.REGION_OUTAGE))
                    .limit(15)
                    .toList()) {
                Report report = worker.run(plan, true);

                assertThat(plan.has(Action.REPLACE_VOTERS)).isTrue();
                assertThat(report.violated())
                        .as("seed " + plan.seed() + ": " + report.evidence())
                        .isNull();
                boolean hasMet = report.timeline().stream().anyMatch(line -> line.contains("VOTERS_CHANGING fires"));
                survived += hasMet && report.timeline().stream().anyMatch(line -> line.endsWith("ms into the outage"))
                        ? 1
                        : 0;
            }
        }
        System.out.println(survived + " outages met a change of voters");
        assertThat(survived).isGreaterThan(3);
    }

    @Test
    void badOptionsAndPlansAreRefusedBeforeAnythingRuns(@TempDir Path folder) throws IOException {
        Path invalid = Files.writeString(folder.resolve("plan.json"), "{\"seed\": 1}");

        assertThat(List.of(
                        simulate(),
                        simulate("--minutes", "0"),
                        simulate("--minutes", "1", "--plan", invalid.toString()),
                        simulate("--plan", invalid.toString()),
                        simulate("--plan", folder.resolve("absent").toString()),
                        simulate("--detect", "all"),
                        simulate("--scenarios", "1", "--detect", "absent"),
                        simulate("--seed", "1", "--reach"),
                        simulate("--seed", "1", "--mutant", "absent")))
                .allSatisfy(run -> {
                    assertThat(run.status()).isEqualTo(2);
                    assertThat(run.output()).isNotBlank().doesNotContain("running a", "Exception");
                });
    }

    @Test
    @Tag("long")
    void aNodeThatOpensARealSocketFailsTheScenario(@TempDir Path folder) throws IOException {
        Mutant opening = new Mutant(
                "socket",
                "",
                List.of(new Mutant.Edit(
                        "server/src/main/java/io/meridian/server/node/Node.java",
                        "Node node = new Node(config, given, backupCheck);",
                        """
                        try (var _ = new java.net.ServerSocket(0, 1, java.net.InetAddress.getLoopbackAddress())) {
                        } catch (IOException _) {}
                        Node node = new Node(config, given, backupCheck);""")));

        try (Worker worker =
                new Worker(build()).mutate(opening.compile(build(), SourceTree.ROOT, folder.resolve("classes")))) {
            Report report = worker.run(RandomPlans.of(1), false);

            assertThat(report.violated()).isEqualTo(Invariant.SIMULATOR);
            assertThat(report.evidence()).contains("opens a real socket");
        }
    }

    @Test
    @Tag("long")
    void thePlansOfFixedBugsPass() throws IOException {
        try (Stream<Path> files = Files.list(MODULE.resolve("plans"));
                Worker worker = new Worker(build().optimized())) {
            List<Path> plans = files.sorted().toList();
            assertThat(plans).isNotEmpty();
            for (Path file : plans) {
                System.out.println("plan " + file.getFileName());
                Plan plan = Plan.parse(Files.readString(file));
                for (int i = 0; i < SCHEDULES; i++) {
                    var _ = hashOfPassed(worker, plan.withSeed(plan.seed() + i));
                }
            }
        }
    }

    /** The freeze ends early if its node restarts. */
    @Test
    @Tag("long")
    void aFailoverWhoseLogsAreNotFrozenIsCorrected(@TempDir Path folder) throws IOException {
        Mutant unfrozen = new Mutant(
                "unfrozen",
                "",
                List.of(new Mutant.Edit(
                        "raft-store/src/main/java/io/meridian/store/membership/Members.java",
                        "raft.freezeLog(duration);",
                        "")));
        Plan plan = Plan.parse(Files.readString(MODULE.resolve("plans/old-leader-extends-the-source-log.json")));

        try (Worker worker =
                new Worker(build()).mutate(unfrozen.compile(build(), SourceTree.ROOT, folder.resolve("classes")))) {
            boolean wasCorrected = false;
            for (int i = 0; i < MUTANT_SCHEDULES && !wasCorrected; i++) {
                Report report = worker.run(plan.withSeed(plan.seed() + i), true);
                assertThat(report.evidence()).isEmpty();
                wasCorrected =
                        report.timeline().stream().anyMatch(line -> line.contains("until its failover is corrected"));
            }
            assertThat(wasCorrected).isTrue();
        }
    }
}
