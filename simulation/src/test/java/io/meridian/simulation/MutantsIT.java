// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation;

import static io.meridian.simulation.Simulator.MODULE;
import static io.meridian.simulation.Simulator.build;
import static io.meridian.simulation.Simulator.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.simulation.Simulator.Run;
import io.meridian.simulation.campaign.Mutant;
import io.meridian.simulation.campaign.Worker;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Clients;
import io.meridian.simulation.plan.Plan;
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
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Puts bugs into the product, and requires the simulator to find them. */
@Tag("long")
class MutantsIT {
    private static final Path MUTANTS = MODULE.resolve("mutants");
    private static final int SCHEDULES = 30;

    /** Its bug shows on nearly every schedule. */
    private static final String SHRUNK_MUTANT = "compacted-lost-writes";

    /** One JVM runs them all, so this also tests that it can change from one to the next. */
    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void eachMutantWithAPlanIsDetectedByIt() throws IOException {
        List<String> names = Mutant.namesIn(MUTANTS).stream()
                .filter(name -> Files.exists(MUTANTS.resolve(name + ".json")))
                .toList();
        List<String> survivors = new ArrayList<>();
        try (Worker worker = new Worker(build().optimized())) {
            for (String name : names) {
                Plan plan = Plan.parse(Files.readString(MUTANTS.resolve(name + ".json")));
                Map<String, Path> classes = Mutant.read(MUTANTS, name)
                        .compile(build(), SourceTree.ROOT, MODULE.resolve("target/mutants/" + name));
                Report report = worker.mutate(classes).run(plan, false);
                // A change to the code changes the schedule of a seed.
                int schedules = 1;
                for (; schedules < SCHEDULES && report.hasPassed(); schedules++) {
                    report = worker.run(plan.withSeed(plan.seed() + schedules), false);
                }
                System.out.println(name + ": " + report.violated() + " after " + schedules + " schedules");
                if (report.hasPassed() || report.violated() == Invariant.SIMULATOR) {
                    survivors.add(name);
                }
            }
        }

        assertThat(names).isNotEmpty();
        assertThat(survivors).isEmpty();
    }

    @Test
    void aHuntNamesTheMutantThatAPlanDetectsAndTheOneThatSurvives(@TempDir Path out) {
        String plan = MUTANTS.resolve("half-transaction.json").toString();

        Run run = simulate(
                "--plan",
                plan,
                "--scenarios",
                "4",
                "--workers",
                "1",
                "--detect",
                "stale-export,half-transaction",
                "--out",
                out.toString());

        assertThat(run.status()).as(run.output()).isEqualTo(3);
        assertThat(run.output())
                .containsPattern("half-transaction +scenario \\d")
                .containsPattern("stale-export +survives");
    }

    /** No fault strikes, so only the oracle can see these. */
    @Test
    void aMissingSyncFailsAScenarioWithoutFaults(@TempDir Path folder) throws IOException {
        String store = "raft-store/src/main/java/io/meridian/store/";
        Shape shape = new Shape(List.of(3), 1, 4, 2, true, Shape.Spread.NONE);
        Step idle = new Step(Trigger.IDLE, 4_000, Action.BACK_UP_CLUSTER, Target.ANY, 0, 0, 0);
        Plan plan = new Plan(1, Tuning.STANDARD, shape, 1, List.of(Clients.KEYS, Clients.TOPICS), false, List.of(idle));
        List<Mutant.Edit> edits = List.of(
                new Mutant.Edit(store + "log/LogFolder.java", "file.force(false); return true;", "return true;"),
                new Mutant.Edit(store + "log/Folders.java", "channel.force(true);", ""),
                new Mutant.Edit(store + "snapshot/SnapshotFiles.java", "file.force(true);", ""),
                new Mutant.Edit(store + "snapshot/SnapshotFiles.java", "segments.sync();", ""),
                new Mutant.Edit(store + "files/IdentityFile.java", "file.force(true);", ""),
                new Mutant.Edit(store + "backup/FolderTarget.java", "out.force(true);", ""));
        try (Worker worker = new Worker(build())) {
            assertThat(worker.run(plan, false).evidence()).isEmpty();
            for (Mutant.Edit edit : edits) {
                Mutant mutant = new Mutant("unsynced", "", List.of(edit));
                Path classes = folder.resolve("classes-" + edits.indexOf(edit));

                Report report = worker.mutate(mutant.compile(build(), SourceTree.ROOT, classes))
                        .run(plan, false);

                assertThat(report.violated()).as(edit.toString()).isEqualTo(Invariant.DURABILITY);
            }
        }
    }

    @Test
    void aFailureIsShrunkAndItsCommandReplaysIt(@TempDir Path out) throws IOException {
        Path plan = MODULE.resolve("mutants/" + SHRUNK_MUTANT + ".json");

        Run found = simulate("--plan", plan.toString(), "--mutant", SHRUNK_MUTANT, "--shrink", "--out", out.toString());

        assertThat(found.status()).as(found.output()).isEqualTo(1);
        String command = found.output()
                .lines()
                .filter(line -> line.startsWith("Replay:"))
                .findFirst()
                .orElseThrow();
        String[] arguments = (command.replaceFirst(".* simulate ", "") + " --out " + out).split(" ", -1);
        Path shrunk = Path.of(arguments[1]);
        assertThat(Plan.parse(Files.readString(shrunk)).steps())
                .hasSizeLessThan(Plan.parse(Files.readString(plan)).steps().size());
        assertThat(shrunk.resolveSibling("timeline.txt")).isNotEmptyFile();
        String evidence = Files.readString(shrunk.resolveSibling("report.txt")).replaceFirst("(?s)Plan:.*", "");
        assertThat(simulate(arguments).output()).contains(evidence);
    }
}
