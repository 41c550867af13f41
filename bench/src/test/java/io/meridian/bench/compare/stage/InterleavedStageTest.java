// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.load.Result;
import io.meridian.bench.machine.QuietRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class InterleavedStageTest {
    private static final Plan PLAN = PlanTest.plan(List.of(Row.GET));
    private static final FigureKey OURS = Load.GET.of(Peer.MERIDIAN);
    private static final FigureKey THEIRS = Load.GET.of(Peer.REDIS_EVERYSEC);

    private final Recorder recorder = new Recorder(
            Set.of(OURS, THEIRS), new QuietRule(0.1, Duration.ZERO, true), new PrintWriter(new StringWriter()));
    private final List<FigureKey> running = new ArrayList<>();
    private double machineSpeed = 1e6;

    /**
     * A system on a machine that slows down with each run. A speed of 0 fails the start; a negative speed fails the
     * load.
     */
    private final class Slowing extends LoadStage {
        private final FigureKey key;
        private final int speed;

        Slowing(FigureKey key, int speed) {
            super(PLAN);
            this.key = key;
            this.speed = speed;
        }

        @Override
        public String name() {
            return key.peer().name();
        }

        @Override
        public Set<FigureKey> offers() {
            return Set.of(key);
        }

        @Override
        Running start(Path folder) throws IOException {
            if (speed == 0) {
                throw new IOException("no start");
            }
            running.add(key);
            return new Running() {
                @Override
                public List<Long> pids() {
                    return List.of();
                }

                @Override
                public Trial of(FigureKey wanted) {
                    return _ -> {
                        if (speed < 0) {
                            throw new IOException("BUSY");
                        }
                        machineSpeed *= 0.98;
                        return new Result((long) (speed * machineSpeed), 1, 1, 1);
                    };
                }

                @Override
                public void close() {
                    running.remove(key);
                }
            };
        }
    }

    @Test
    void theRatioIsStableWhileTheMachineSlowsDown() throws Exception {
        Slowing unwanted = new Slowing(Load.SET.of(Peer.ETCD), 0);

        new InterleavedStage("in-turns", PLAN, List.of(new Slowing(OURS, 2), new Slowing(THEIRS, 1), unwanted))
                .run(recorder, Path.of("data"));

        Figure ours = requireNonNull(recorder.figures().get(OURS));
        Figure theirs = requireNonNull(recorder.figures().get(THEIRS));
        assertThat(ours.samples()).hasSize(PLAN.turns());
        assertThat(ours.min() / ours.max()).isLessThan(0.7);
        assertThat(ours.median() / theirs.median()).isBetween(1.9, 2.1);
        assertThat(running).isEmpty();
    }

    @Test
    void aFailedLoadInvalidatesItsRoundButKeepsOtherFigures() throws Exception {
        new InterleavedStage("in-turns", PLAN, List.of(new Slowing(OURS, 2), new Slowing(THEIRS, 1)))
                .run(recorder, Path.of("data"));
        new InterleavedStage("in-turns", PLAN, List.of(new Slowing(OURS, 2), new Slowing(THEIRS, -1)))
                .run(recorder, Path.of("data"));

        assertThat(recorder.failures()).containsOnlyKeys(THEIRS);
        assertThat(requireNonNull(recorder.figures().get(OURS)).samples()).hasSize(2 * PLAN.turns());
        assertThat(recorder.validity(2)).contains("1 of 2 rounds");
    }

    @Test
    void aFailedStartKeepsTheFiguresOfOtherSystems() throws Exception {
        InterleavedStage stage =
                new InterleavedStage("in-turns", PLAN, List.of(new Slowing(OURS, 2), new Slowing(THEIRS, 0)));

        stage.run(recorder, Path.of("data"));

        assertThat(recorder.figures()).containsOnlyKeys(OURS);
        assertThat(recorder.failures()).containsOnlyKeys(THEIRS);
        assertThat(running).isEmpty();
    }
}
