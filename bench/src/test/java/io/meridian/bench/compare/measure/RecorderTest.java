// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.compare.workload.Unit;
import io.meridian.bench.load.Result;
import io.meridian.bench.machine.NoisyMachineException;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.machine.Usage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecorderTest {
    private static final FigureKey KEY = Load.GET.of(Peer.MERIDIAN);
    private static final Usage QUIET = new Usage(1, 1, 1, 0.04, 0);
    private static final Usage NOISY = new Usage(1, 1, 1, 0.5, 0);
    private static final Plan PLAN = PlanTest.plan(List.of(Row.GET));
    private static final Result RESULT = new Result(1000, 2, 1, 3);

    private static Recorder recorder(boolean isForced) {
        return new Recorder(
                Set.of(KEY), new QuietRule(0.1, Duration.ZERO, isForced), new PrintWriter(new StringWriter()));
    }

    @Test
    void givesUpIfTheDisturbancePersists() {
        Recorder recorder = recorder(false);

        assertThat(recorder.accepts(QUIET, 1)).isTrue();
        assertThat(recorder.accepts(NOISY, 1)).isFalse();
        assertThat(recorder.accepts(NOISY, Recorder.TRIES - 1)).isFalse();
        assertThatThrownBy(() -> recorder.accepts(NOISY, Recorder.TRIES))
                .isInstanceOf(NoisyMachineException.class)
                .hasMessageContaining("0.50 cores");
        assertThat(recorder.isDisturbed()).isFalse();
        assertThat(recorder.disturbance()).as("of the samples that count").isEqualTo(0.04);
    }

    @Test
    void aForcedRunKeepsADisturbedSampleAndFlagsIt() {
        Recorder recorder = recorder(true);

        assertThat(recorder.accepts(QUIET, 1)).isTrue();
        assertThat(recorder.isDisturbed()).isFalse();
        assertThat(recorder.accepts(NOISY, 1)).isTrue();
        assertThat(recorder.isDisturbed()).isTrue();
    }

    @Test
    void measuresOnlyRequiredFigures() throws InterruptedException {
        Recorder recorder = recorder(true);

        recorder.measure(KEY, List.of(), PLAN, _ -> RESULT);
        recorder.measure(Load.SET.of(Peer.ETCD), List.of(), PLAN, _ -> {
            throw new AssertionError("nobody wants this");
        });

        assertThat(recorder.figures()).containsOnlyKeys(KEY);
        assertThat(recorder.figures().values()).allMatch(figure -> figure.median() == 500);
        assertThat(recorder.failures()).isEmpty();
    }

    @Test
    void warmsUpWhileTheLoadSpeedsUp() throws Exception {
        assertThat(warmUps(100, 100, 100)).isEqualTo(4);
        assertThat(warmUps(100, 90, 101, 500, 1)).isEqualTo(7);
        assertThat(warmUps(100, 90, 101, 99, 500)).isEqualTo(4);
        assertThat(warmUps(100, 200, 300, 290, 400, 407, 404, 401, 900)).isEqualTo(8);
        assertThat(warmUps(1000, 1015, 1030, 1045, 1060, 1070, 1070))
                .as("a gradual speed-up also counts")
                .isEqualTo(8);
        assertThat(warmUps(LongStream.iterate(1, rate -> 2 * rate).limit(30).toArray()))
                .isEqualTo(24);
    }

    /** Counts the warm-up slices for this sequence of rates; the last rate repeats. */
    private static int warmUps(long... rates) throws Exception {
        int[] run = new int[1];
        Recorder.warmUp(
                _ -> new Result(rates[Math.min(run[0]++, rates.length - 1)], 1, 1, 1), Duration.ZERO, () -> false);
        return run[0];
    }

    @Test
    void warmUpContinuesWhileCompilersAreBusy() throws Exception {
        int[] run = new int[1];

        Recorder.warmUp(_ -> new Result(100 - run[0]++, 1, 1, 1), Duration.ZERO, () -> run[0] < 40);

        assertThat(run[0]).isEqualTo(40);
    }

    @Test
    void aFailedLoadIsRecordedWithItsReason() throws InterruptedException {
        Recorder recorder = recorder(true);

        recorder.measure(KEY, List.of(), PLAN, _ -> {
            throw new IOException("answered with an error", new IOException("BUSY"));
        });

        assertThat(recorder.figures()).isEmpty();
        assertThat(recorder.failures()).containsEntry(KEY, new Failure(1, "answered with an error: BUSY"));
    }

    @Test
    void aRoundWithAMissingFigureIsIncomplete() {
        Recorder recorder = recorder(false);
        Sample sample = new Sample(1, OptionalDouble.empty(), Optional.empty(), "");
        recorder.add(KEY, sample);
        recorder.add(KEY, sample);
        recorder.fail(KEY, new IOException("no leader"));

        assertThat(recorder.completeRounds()).isEqualTo(2);
        assertThat(recorder.validity(3)).contains("Not valid", "2 of 3 rounds");

        recorder.add(KEY, sample);

        assertThat(recorder.validity(4)).contains("3 of 4 rounds");
    }

    @Test
    void threeRoundsAreValidButThreeTurnsOfOneRoundAreNot() {
        Recorder recorder = recorder(false);
        for (int i = 0; i < 3; i++) {
            recorder.add(KEY, new Sample(1, OptionalDouble.empty(), Optional.empty(), ""));
        }

        assertThat(recorder.validity(3)).isEmpty();
        assertThat(recorder.validity(1)).contains("too few rounds");
    }

    @Test
    void recordsTheFastestCandidateWithItsSetting() throws InterruptedException {
        Recorder recorder = recorder(true);
        Trial slow = new LabelledTrial("slow", _ -> new Result(1, 1, 1, 1));

        recorder.measure(KEY, List.of(), PLAN, new Fastest(List.of(slow, new LabelledTrial("fast", _ -> RESULT))));

        assertThat(recorder.figures().values())
                .extracting(figure -> figure.text(Unit.PER_SECOND))
                .containsExactly("500 /s (fast)");
    }
}
