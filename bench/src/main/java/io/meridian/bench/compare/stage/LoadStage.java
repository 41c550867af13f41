// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.measure.Trial;
import io.meridian.bench.compare.plan.Plan;
import io.meridian.bench.compare.workload.FigureKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A stage that starts a system once and runs its loads in sequence. */
abstract class LoadStage implements Stage {
    final Plan plan;

    LoadStage(Plan plan) {
        this.plan = plan;
    }

    /** The running system. */
    interface Running extends AutoCloseable {
        /** The processes whose CPU time is attributed to the system. */
        List<Long> pids();

        /** Returns the trial for one of the stage's figures. */
        Trial of(FigureKey key) throws IOException, InterruptedException;

        /** Runs after all loads have been measured. */
        default void finish() throws InterruptedException {}

        @Override
        void close();
    }

    /** Starts the system and writes the keys that the loads need; leaves no process running on failure. */
    abstract Running start(Path folder) throws IOException, InterruptedException;

    /** The figures required from this system, in measurement order. */
    final List<FigureKey> wantedBy(Recorder recorder) {
        return offers().stream().filter(recorder::wants).sorted(FigureKey.ORDER).toList();
    }

    @Override
    public final void run(Recorder recorder, Path folder) throws IOException, InterruptedException {
        try (Running system = start(folder)) {
            for (FigureKey key : wantedBy(recorder)) {
                recorder.measure(key, system.pids(), plan, system.of(key));
            }
            system.finish();
        }
    }
}
