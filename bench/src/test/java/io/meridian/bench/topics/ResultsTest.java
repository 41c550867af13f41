// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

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
    void produceHasATargetAgainstEachSettingOfKafka() throws Exception {
        for (double rate : new double[] {100, 500, 5_000}) {
            results.measure(Column.MERIDIAN, () -> Map.of(Figure.PRODUCED, rate));
        }
        results.measure(Column.KAFKA_SYNCED, () -> Map.of(Figure.PRODUCED, 250.0));
        assertThat(results.isMissed()).isFalse();

        results.measure(Column.KAFKA_DEFAULT, () -> Map.of(Figure.PRODUCED, 1_000.0));

        assertThat(results.table(""))
                .contains("| 1,000 /s | 2.00 × | 0.50 × | ≥ 1 × synced, ≥ 0.6 × default | met, **missed** |");
        assertThat(results.isMissed()).isTrue();
    }
}
