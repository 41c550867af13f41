// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.measure.FigureTest;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.Clients;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodesReportTest {
    private static final FigureKey SET = Load.SET_OWN.of(Peer.MERIDIAN);

    private final NodesReport report = new NodesReport(
            PlanTest.plan(List.of(Row.SET_NODES, Row.LEADERBOARD, Row.MEMORY)),
            Map.of(
                    SET.with(Clients.ALL_NODES), FigureTest.of(24_000),
                    SET.with(Clients.FOLLOWERS), FigureTest.of(18_000),
                    SET.with(Clients.LEADER), FigureTest.of(36_000),
                    SET.of(Peer.VALKEY_REPLICATED), FigureTest.of(30_000),
                    SET.of(Peer.VALKEY_WAITAOF), FigureTest.of(20_000)));

    @Test
    void theManualShowsEachKindOfNodeAgainstBothValkeysWithTheMissedGoals() {
        assertThat(report.manual("heading"))
                .startsWith("heading\n")
                .contains("| `SET` | 30.0 k/s | 20.0 k/s | 24.0 k/s<br>**0.80 ×**; 1.20 × "
                        + "| 18.0 k/s<br>**0.60 ×**; **0.90 ×** | 36.0 k/s<br>1.20 ×; 1.80 × "
                        + "| ≥ 0.80 × at the followers<br>≥ 1.00 × `WAITAOF` at the followers |")
                .contains("`ZINCRBY` | **not measured** |")
                .doesNotContain("memory");
    }

    @Test
    void theReadmeShowsTheMainRowsWithClientsOnAllNodes() {
        assertThat(report.readme("warning. "))
                .startsWith("warning. ")
                .endsWith("--:|\n| `SET` | 24.0 k/s | 30.0 k/s | **0.80 ×** | 20.0 k/s | 1.20 × |\n");
    }
}
