// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.ServerSetup;
import io.meridian.bench.machine.NoisyMachineException;
import io.meridian.bench.system.Folders;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Runs the stages in sequence, once per round. */
public final class Comparison {
    private final Plan plan;
    private final PrintWriter progress;
    private final List<Stage> stages;
    private final Recorder recorder;

    public Comparison(Plan plan, PrintWriter progress) {
        this(plan, progress, stages(plan));
    }

    Comparison(Plan plan, PrintWriter progress, List<Stage> stages) {
        this.plan = plan;
        this.progress = progress;
        this.stages = List.copyOf(stages);
        this.recorder = new Recorder(plan.wanted(), plan.quiet(), progress);
    }

    static List<Stage> stages(Plan plan) {
        return plan.earlier().map(earlier -> earlierBuildStages(plan, earlier)).orElseGet(() -> peerStages(plan));
    }

    private static List<Stage> peerStages(Plan plan) {
        List<Stage> stages = new ArrayList<>();
        for (ServerSetup setup : ServerSetup.values()) {
            List<LoadStage> systems = new ArrayList<>();
            systems.add(new MeridianStage(plan, setup));
            RedisPeer.ALL.forEach(redis -> systems.add(new RedisStage(plan, redis, setup)));
            if (setup == ServerSetup.DEFAULT) {
                systems.add(new EtcdStage(plan));
            }
            stages.addAll(
                    plan.isInTurns()
                            ? List.of(new InterleavedStage(setup.stageName("in-turns"), plan, systems))
                            : systems);
        }
        stages.add(new ColdStartStage(plan, plan.build()));
        stages.add(new LearnerStage(plan, plan.build()));
        stages.add(new RemoteWriteStage(plan, plan.build()));
        stages.add(new MemoryStage(plan, plan.build()));
        RedisPeer.ALL.forEach(redis -> stages.add(new RedisMemoryStage(redis)));
        stages.add(datasetStage(plan, plan.build()));
        RedisPeer.ALL.forEach(redis -> stages.add(datasetStage(redis)));
        stages.add(new IdleStage(plan, plan.build()));
        stages.add(new HugeStage(plan, plan.build()));
        stages.add(tailStage(plan, plan.build()));
        RedisPeer.ALL.forEach(redis -> stages.add(tailStage(plan, redis)));
        return stages;
    }

    /** The stages for two builds: concurrent for loads that can take turns, back to back for the others. */
    private static List<Stage> earlierBuildStages(Plan plan, Build earlier) {
        return List.of(
                new BesideStage(plan, earlier, ServerSetup.DEFAULT),
                new BesideStage(plan, earlier, ServerSetup.SLOW_FSYNC),
                new BesideStage(plan, earlier, ServerSetup.EVICTING),
                new ColdStartStage(plan, plan.build()),
                new ColdStartStage(plan, earlier),
                new LearnerStage(plan, plan.build()),
                new LearnerStage(plan, earlier),
                new RemoteWriteStage(plan, plan.build()),
                new RemoteWriteStage(plan, earlier),
                new MemoryStage(plan, plan.build()),
                new MemoryStage(plan, earlier),
                datasetStage(plan, plan.build()),
                datasetStage(plan, earlier),
                new IdleStage(plan, plan.build()),
                new IdleStage(plan, earlier),
                new HugeStage(plan, plan.build()),
                new HugeStage(plan, earlier),
                tailStage(plan, plan.build()),
                tailStage(plan, earlier));
    }

    private static Stage tailStage(Plan plan, Build build) {
        return new TailStage(
                plan, build.peer(), build.folder("meridian-tail"), folder -> TailSystem.start(plan, build, folder));
    }

    private static Stage tailStage(Plan plan, RedisPeer redis) {
        return new TailStage(plan, redis.peer(), redis.folder("tail"), folder -> TailSystem.of(redis.start(folder)));
    }

    private static Stage datasetStage(Plan plan, Build build) {
        return new DatasetStage(
                build.peer(),
                build.folder("meridian-types"),
                folder -> MemoryProbe.of(MeridianRegion.start(build.launcher(), folder, plan.javaOpts(), false)));
    }

    private static Stage datasetStage(RedisPeer redis) {
        return new DatasetStage(redis.peer(), redis.folder("types"), folder -> MemoryProbe.of(redis.start(folder)));
    }

    /**
     * Measures all figures; throws NoisyMachineException if the machine is busy, and IOException if data cannot be
     * deleted.
     */
    public Recorder run() throws IOException, InterruptedException {
        for (int round = 1; round <= plan.rounds(); round++) {
            // Reverse every other round, so that neither build always runs first.
            for (Stage stage : round % 2 == 1 || plan.earlier().isEmpty() ? stages : stages.reversed()) {
                if (isDue(stage, round)) {
                    progress.printf("round %d of %d: %s%n", round, plan.rounds(), stage.name());
                    progress.flush();
                    run(stage, round);
                }
            }
        }
        return recorder;
    }

    /** What has been measured so far. */
    public Recorder recorder() {
        return recorder;
    }

    private boolean isDue(Stage stage, int round) {
        return stage.offers().stream().anyMatch(key -> recorder.wants(key) && round <= plan.roundsOf(key.load()));
    }

    private void run(Stage stage, int round) throws IOException, InterruptedException {
        Path folder = plan.folder().resolve(stage.name() + "-" + round);
        Folders.delete(folder);
        plan.quiet().await();
        Files.createDirectories(folder);
        Map<FigureKey, Integer> attempts = stage.offers().stream()
                .filter(recorder::wants)
                .collect(Collectors.toMap(key -> key, recorder::attempts));
        try {
            stage.run(recorder, folder);
        } catch (NoisyMachineException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            List<FigureKey> unmeasured = attempts.keySet().stream()
                    .filter(key -> Objects.equals(attempts.get(key), recorder.attempts(key)))
                    .toList();
            // A failure after the last measurement, such as a node that does not stop, must not go unreported.
            (unmeasured.isEmpty() ? attempts.keySet() : unmeasured).forEach(key -> recorder.fail(key, e));
        } finally {
            // Delete the data even if the run was disturbed or interrupted.
            if (!plan.keepsData()) {
                Folders.delete(folder);
            }
        }
    }
}
