// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.machine.QuietRule;
import io.meridian.bench.table.Results;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultsTest {
    private final Results results =
            new Results(Column.TABLE, new QuietRule(Double.MAX_VALUE, Duration.ZERO, true), _ -> {});

    @Test
    void aRatioComparesTheMedianOfOneNodeWithSyncingRedis() throws Exception {
        for (double rate : new double[] {100, 900, 5_000}) {
            results.measure(Column.ONE_NODE, () -> Map.of(Figure.DRAINED, rate));
        }
        results.measure(Column.EVERYSEC, () -> Map.of(Figure.DRAINED, 10.0));
        assertThat(results.table("")).contains("| 900 /s |  |  | 10 /s |  | ≥ 1 × |  |");
        assertThat(results.isMissed()).isFalse();

        results.measure(Column.ALWAYS, () -> Map.of(Figure.DRAINED, 1_000.0));

        assertThat(results.table("")).contains("| 900 /s | 1,000 /s |  | 10 /s | 0.90 × | ≥ 1 × | **missed** |");
        assertThat(results.isMissed()).isTrue();
    }
}
