// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import static io.meridian.bench.compare.workload.Peer.MERIDIAN;

import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.ServerSetup;
import io.meridian.bench.system.MeridianRegion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** One Meridian region under the same loads as Redis and etcd. */
final class MeridianStage extends LoadStage {

    private final ServerSetup setup;

    MeridianStage(Plan plan, ServerSetup setup) {
        super(plan);
        this.setup = setup;
    }

    @Override
    public String name() {
        return setup.stageName("meridian");
    }

    @Override
    public Set<FigureKey> offers() {
        return Set.copyOf(RegionTrials.figures(setup, MERIDIAN));
    }

    @Override
    Running start(Path folder) throws IOException, InterruptedException {
        MeridianRegion region = RegionTrials.startRegion(plan, plan.build(), setup, folder);
        try {
            return new Region(
                    region,
                    new RegionTrials(region, folder, plan),
                    !plan.javaOpts().isEmpty());
        } catch (IOException | InterruptedException | RuntimeException e) {
            region.close();
            throw e;
        }
    }

    /** @param mayRecord whether the nodes have JVM options that may write a profile on a graceful stop */
    private record Region(MeridianRegion region, RegionTrials trials, boolean mayRecord) implements Running {
        @Override
        public List<Long> pids() {
            return region.pids();
        }

        @Override
        public Trial of(FigureKey key) throws IOException, InterruptedException {
            return trials.of(key.load(), key.clients());
        }

        @Override
        public void finish() throws InterruptedException {
            if (mayRecord) {
                region.stop();
            }
        }

        @Override
        public void close() {
            region.close();
        }
    }
}
