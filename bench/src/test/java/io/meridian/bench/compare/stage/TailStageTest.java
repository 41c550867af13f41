// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.measure.Recorder;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.system.RedisServer;
import io.meridian.testkit.Program;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the stage at its smallest size on a real redis-server. */
@Tag("long")
class TailStageTest {
    @Test
    void measuresLatencyAndMemoryAcrossASnapshot(@TempDir Path folder) throws Exception {
        Program.require("redis-server", "apt install redis-server");
        Peer peer = Peer.REDIS_EVERYSEC;
        Set<FigureKey> wanted = Set.of(Load.TAIL_1M_P99.of(peer), Load.RESIDENT_1M.of(peer));
        Recorder recorder = new Recorder(wanted, QuietRule.standard(true), new PrintWriter(new StringWriter()));
        TailStage stage = new TailStage(
                PlanTest.plan(List.of(Row.TAIL_1M_P99)),
                peer,
                "tail",
                data -> TailSystem.of(RedisServer.start("redis-server", List.of(), "everysec", data)));

        stage.run(recorder, folder);

        assertThat(recorder.figures()).containsOnlyKeys(wanted);
        assertThat(recorder.figures().values())
                .allMatch(figure -> figure.median() > 0)
                .anyMatch(figure -> figure.medianSample().note().contains("snapshots completed: 1;"));
        assertThat(folder.resolve("dump.rdb")).exists();
    }
}
