// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Build;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.ServerSetup;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs this build and an earlier one at the same time, each as a region of three voters.
 *
 * <p>The builds take turns under each load, and the order alternates between pairs of turns, so drift in the machine's
 * speed affects both equally. This reveals differences that separate runs would hide.
 */
final class BesideStage implements Stage {
    private static final int PAIRS = 8;

    private final Plan plan;
    private final List<Build> builds;
    private final ServerSetup setup;
    private int starts;

    BesideStage(Plan plan, Build earlier, ServerSetup setup) {
        this.setup = setup;
        this.plan = plan;
        this.builds = List.of(plan.build(), earlier);
    }

    /** One running build. */
    private record Side(Build build, MeridianRegion region, RegionTrials trials) {}

    /** One build under one load. */
    private record Turn(Side side, Trial trial) {
        private Sample take(Recorder recorder, Plan plan, Load load) throws IOException, InterruptedException {
            return recorder.turn(load, side.region.pids(), trial, plan.turn());
        }
    }

    @Override
    public String name() {
        return setup.stageName("meridian-beside");
    }

    @Override
    public Set<FigureKey> offers() {
        return builds.stream()
                .flatMap(build -> RegionTrials.figures(setup, build.peer()).stream())
                .collect(Collectors.toSet());
    }

    @Override
    public void run(Recorder recorder, Path folder) throws IOException, InterruptedException {
        // Which build starts and warms up first may matter, so the order alternates between rounds.
        List<Build> order = starts++ % 2 == 0 ? builds : builds.reversed();
        try (MeridianRegion first = start(order.getFirst(), folder);
                MeridianRegion second = start(order.getLast(), folder)) {
            List<Side> sides = List.of(side(order.getFirst(), first, folder), side(order.getLast(), second, folder));
            for (FigureKey key : RegionTrials.figures(setup, plan.build().peer())) {
                if (recorder.wants(key)) {
                    measure(recorder, key, sides);
                }
            }
            if (!plan.javaOpts().isEmpty()) {
                first.stop();
                second.stop();
            }
        }
    }

    private MeridianRegion start(Build build, Path folder) throws IOException, InterruptedException {
        return RegionTrials.startRegion(plan, build, setup, folder.resolve(build.folder("meridian")));
    }

    private Side side(Build build, MeridianRegion region, Path folder) throws IOException, InterruptedException {
        return new Side(build, region, new RegionTrials(region, folder, plan));
    }

    private void measure(Recorder recorder, FigureKey key, List<Side> sides) throws InterruptedException {
        Load load = key.load();
        Side current = sides.getFirst();
        try {
            List<Turn> turns = new ArrayList<>();
            for (Side side : sides) {
                current = side;
                Trial trial = side.trials.of(load, key.clients());
                Recorder.warmUp(trial, load, side.region.pids(), plan);
                turns.add(new Turn(side, trial.settled()));
            }
            for (int pair = 0; pair < PAIRS; pair++) {
                List<Turn> order = pair % 2 == 0 ? turns : turns.reversed();
                List<Sample> samples = new ArrayList<>();
                for (Turn turn : order) {
                    current = turn.side;
                    samples.add(turn.take(recorder, plan, load));
                }
                // Record both samples or neither, so that the pairs stay aligned.
                for (int i = 0; i < samples.size(); i++) {
                    recorder.add(key.of(order.get(i).side.build.peer()), samples.get(i));
                }
            }
        } catch (IOException | IllegalStateException e) {
            recorder.fail(key.of(current.build.peer()), e);
        }
    }
}
