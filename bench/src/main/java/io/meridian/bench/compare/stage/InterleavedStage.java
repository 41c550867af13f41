// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs all systems together and interleaves their loads in short turns.
 *
 * <p>The speed of many virtual machines drifts by half within minutes. Interleaving spreads that drift over all figures
 * equally, so their ratios hold.
 */
final class InterleavedStage implements Stage {
    private final String name;
    private final Plan plan;
    private final List<LoadStage> systems;

    InterleavedStage(String name, Plan plan, List<LoadStage> systems) {
        this.name = name;
        this.plan = plan;
        this.systems = List.copyOf(systems);
    }

    /** One warmed-up load on one system. */
    private record Turn(FigureKey key, List<Long> servers, Trial trial) {}

    @Override
    public String name() {
        return name;
    }

    @Override
    public Set<FigureKey> offers() {
        return systems.stream().flatMap(system -> system.offers().stream()).collect(Collectors.toSet());
    }

    @Override
    public void run(Recorder recorder, Path folder) throws IOException, InterruptedException {
        List<LoadStage.Running> started = new ArrayList<>();
        try {
            List<Turn> turns = new ArrayList<>();
            for (LoadStage system : systems) {
                List<FigureKey> wanted = system.wantedBy(recorder);
                if (wanted.isEmpty()) {
                    continue;
                }
                try {
                    started.add(system.start(folder.resolve(system.name())));
                    turns.addAll(warmUp(recorder, started.getLast(), wanted));
                } catch (IOException | IllegalStateException e) {
                    wanted.forEach(key -> recorder.fail(key, e));
                }
            }
            // Figures that are compared with each other get adjacent turns.
            turns.sort(Comparator.comparing(turn -> turn.key.load()));
            measure(recorder, turns);
            for (LoadStage.Running system : started) {
                system.finish();
            }
        } finally {
            started.forEach(LoadStage.Running::close);
        }
    }

    /** Returns the turns of the loads that did not fail. */
    private List<Turn> warmUp(Recorder recorder, LoadStage.Running system, List<FigureKey> keys)
            throws InterruptedException {
        List<Turn> turns = new ArrayList<>();
        for (FigureKey key : keys) {
            try {
                recorder.announceWarmUp(key);
                Trial trial = system.of(key);
                Recorder.warmUp(trial, key.load(), system.pids(), plan);
                turns.add(new Turn(key, system.pids(), trial.settled()));
            } catch (IOException | IllegalStateException e) {
                recorder.fail(key, e);
            }
        }
        return turns;
    }

    /** A load that fails gets no further turns. */
    private void measure(Recorder recorder, List<Turn> all) throws InterruptedException {
        List<Turn> turns = new ArrayList<>(all);
        // The first pass is not measured, because a JVM recompiles when loads are mixed.
        for (int pass = 0; pass <= plan.turns(); pass++) {
            for (Turn turn : List.copyOf(pass % 2 == 0 ? turns : turns.reversed())) {
                try {
                    Sample sample = recorder.turn(turn.key.load(), turn.servers, turn.trial, plan.turn());
                    if (pass > 0) {
                        recorder.add(turn.key, sample);
                    }
                } catch (IOException | IllegalStateException e) {
                    recorder.fail(turn.key, e);
                    turns.remove(turn);
                }
            }
        }
    }
}
