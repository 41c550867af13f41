// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.LargeLoads;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.ServerSetup;
import io.meridian.bench.machine.NoisyMachineException;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Usage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonTest {
    @TempDir
    Path folder;

    /** A stage that writes data and then throws the given exception. */
    private record Failing(RuntimeException failure) implements Stage {
        @Override
        public String name() {
            return "failing";
        }

        @Override
        public Set<FigureKey> offers() {
            return Set.of(Load.GET.of(Peer.MERIDIAN));
        }

        @Override
        public void run(Recorder recorder, Path folder) throws IOException {
            Files.createFile(folder.resolve("data"));
            throw failure;
        }
    }

    @Test
    void deletesTheDataOfADisturbedRun() {
        var noise = new NoisyMachineException(new Usage(1, 1, 1, 0.5, 0), 0.1);

        assertThatThrownBy(() -> comparison(noise, false).run()).isSameAs(noise);

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void deletesTheDataOfAFailedSystem() throws Exception {
        Recorder recorder =
                comparison(new IllegalStateException("it ended"), false).run();

        assertThat(recorder.failures()).containsKey(Load.GET.of(Peer.MERIDIAN));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void keepsTheDataWhenAskedTo() throws Exception {
        comparison(new IllegalStateException("it ended"), true).run();

        assertThat(folder.resolve("failing-1/data")).exists();
    }

    /** A stage that measures the first of its figures, and fails if it has others. */
    private record MeasuringOne(List<FigureKey> keys) implements Stage {
        @Override
        public String name() {
            return "measuring";
        }

        @Override
        public Set<FigureKey> offers() {
            return Set.copyOf(keys);
        }

        @Override
        public void run(Recorder recorder, Path folder) {
            recorder.add(keys.getFirst(), new Sample(1, OptionalDouble.empty(), Optional.empty(), ""));
            if (keys.size() > 1) {
                throw new NumberFormatException("an unexpected reply");
            }
        }
    }

    @Test
    void aFailureAffectsOnlyTheFiguresThatWereNotMeasured() throws Exception {
        FigureKey before = Load.GET.of(Peer.MERIDIAN);
        FigureKey failed = Load.GET_PIPELINED.of(Peer.MERIDIAN);
        FigureKey after = Load.GET.of(Peer.VALKEY_EVERYSEC);

        Recorder recorder = comparison(
                        1, false, new MeasuringOne(List.of(before, failed)), new MeasuringOne(List.of(after)))
                .run();

        assertThat(recorder.figures()).containsOnlyKeys(before, after);
        assertThat(recorder.failures()).containsOnlyKeys(failed);
    }

    @Test
    void aLargeLoadRunsInFewerRoundsWithoutInvalidatingTheTable() throws Exception {
        Stage[] stages = Stream.of(
                        Load.HUGE_KEYS.of(Peer.MERIDIAN),
                        Load.GET.of(Peer.MERIDIAN),
                        Load.GET.of(Peer.VALKEY_EVERYSEC),
                        Load.GET_PIPELINED.of(Peer.MERIDIAN),
                        Load.GET_PIPELINED.of(Peer.VALKEY_EVERYSEC))
                .map(key -> new MeasuringOne(List.of(key)))
                .toArray(Stage[]::new);

        Recorder recorder = comparison(3, false, stages).run();

        assertThat(recorder.attempts(Load.HUGE_KEYS.of(Peer.MERIDIAN))).isEqualTo(1);
        assertThat(recorder.attempts(Load.GET.of(Peer.MERIDIAN))).isEqualTo(3);
        assertThat(recorder.validity(3)).isEmpty();
    }

    private Comparison comparison(RuntimeException failure, boolean keepsData) {
        return comparison(1, keepsData, new Failing(failure));
    }

    private Comparison comparison(int rounds, boolean keepsData, Stage... stages) {
        Plan plan = new Plan(
                List.of(Row.GET, Row.GET_P16, Row.HUGE_KEYS),
                Set.of(Peer.MERIDIAN, Peer.VALKEY_EVERYSEC),
                rounds,
                7,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                new LargeLoads(LargeLoads.KEYS_MIN, 1, Duration.ofSeconds(1)),
                List.of(1),
                new Build(Peer.MERIDIAN, Path.of("bin/meridian")),
                Optional.empty(),
                false,
                folder,
                keepsData,
                "",
                new QuietRule(0.1, Duration.ZERO, true));
        return new Comparison(plan, new PrintWriter(new StringWriter()), List.of(stages));
    }

    @Test
    void everyRequiredFigureIsMeasuredBySomeStage() {
        everyFigureIsMeasured(PlanTest.plan(List.of(Row.values())));
        everyFigureIsMeasured(PlanTest.besidePlan(List.of(Row.values())));
    }

    private static void everyFigureIsMeasured(Plan plan) {
        List<Stage> stages = Comparison.stages(plan);

        assertThat(plan.wanted())
                .allMatch(
                        key -> stages.stream().anyMatch(stage -> stage.offers().contains(key)));
    }

    @Test
    void systemsThatRunTogetherHaveDistinctFolders() {
        Plan plan = PlanTest.plan(List.of(Row.SET));

        assertThat(RedisPeer.ALL)
                .extracting(redis -> new RedisStage(plan, redis, ServerSetup.DEFAULT).name())
                .doesNotHaveDuplicates();
    }
}
