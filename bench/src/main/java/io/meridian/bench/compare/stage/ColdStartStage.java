// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.compare.measure.BenchmarkTrial;
import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.load.Timeline;
import io.meridian.bench.machine.Machine;
import io.meridian.bench.machine.Reading;
import io.meridian.bench.machine.Usage;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures the SET rate of a new region from the moment it is ready, and again once it is warm. */
final class ColdStartStage implements Stage {
    private static final long FIRST_REQUESTS = 80_000;
    private static final int MEASURED_SECOND = 10;
    private static final int TIMEOUT_SECONDS = 300;

    /** The number of samples of the warm rate, which is the divisor of both rows. */
    private static final int WARM_TURNS = 3;

    private final Plan plan;
    private final Build build;

    ColdStartStage(Plan plan, Build build) {
        this.plan = plan;
        this.build = build;
    }

    @Override
    public String name() {
        return build.folder("meridian-cold");
    }

    @Override
    public Set<FigureKey> offers() {
        return Arrays.stream(Load.values())
                .filter(Load::isOfColdStart)
                .map(load -> load.of(build.peer()))
                .collect(Collectors.toSet());
    }

    @Override
    public void run(Recorder recorder, Path folder) throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            long launched = System.nanoTime();
            try (MeridianRegion region =
                    MeridianRegion.start(build.launcher(), folder.resolve("try-" + tries), plan.javaOpts(), false)) {
                double startSeconds = (System.nanoTime() - launched) / 1e9;
                // There is no time to try several thread counts before a cold measurement.
                BenchmarkTrial trial = new BenchmarkTrial(
                        region.leader().target(),
                        Load.SET.request().orElseThrow(),
                        plan,
                        Collections.min(plan.threads()),
                        false);
                Reading before = Machine.read(region.pids());
                Timeline cold = trial.runUntil(run -> isComplete(run) || run.seconds() > TIMEOUT_SECONDS);
                Usage usage = before.until(Machine.read(region.pids()));
                if (!isComplete(cold)) {
                    throw new IOException("only " + cold.requests() + " SETs in " + TIMEOUT_SECONDS + " s");
                }
                if (recorder.accepts(usage, tries)) {
                    recordCold(recorder, cold, usage, startSeconds);
                    measureWarm(recorder, region, trial);
                    return;
                }
            }
        }
    }

    private static boolean isComplete(Timeline run) {
        return run.requests() >= FIRST_REQUESTS && run.seconds() >= MEASURED_SECOND;
    }

    private void recordCold(Recorder recorder, Timeline cold, Usage usage, double startSeconds) {
        recorder.add(
                Load.SET_FIRST.of(build.peer()),
                new Sample(
                        FIRST_REQUESTS / cold.secondsFor(FIRST_REQUESTS),
                        OptionalDouble.of(usage.serverMicrosPerRequest(cold.requests())),
                        Optional.of(usage),
                        String.format(Locale.ROOT, "the nodes were ready %.1f s after their launch", startSeconds)));
        String rates = IntStream.rangeClosed(1, MEASURED_SECOND)
                .mapToObj(second -> String.format(Locale.ROOT, "%.1f", cold.requestsInSecond(second) / 1e3))
                .collect(Collectors.joining(", ", "second by second: ", " k/s"));
        recorder.add(
                Load.SET_TENTH_SECOND.of(build.peer()),
                new Sample(cold.requestsInSecond(MEASURED_SECOND), OptionalDouble.empty(), Optional.empty(), rates));
    }

    private void measureWarm(Recorder recorder, MeridianRegion region, Trial trial)
            throws IOException, InterruptedException {
        Recorder.warmUp(trial, Load.SET_WARM, region.pids(), plan);
        for (int turn = 0; turn < WARM_TURNS; turn++) {
            recorder.add(
                    Load.SET_WARM.of(build.peer()), recorder.turn(Load.SET_WARM, region.pids(), trial, plan.time()));
        }
        if (!plan.javaOpts().isEmpty()) {
            region.stop();
        }
    }
}
