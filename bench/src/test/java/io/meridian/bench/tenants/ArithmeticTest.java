// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.bench.docs.Numbers;
import io.meridian.bench.docs.Relation;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.machine.QuietRule;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArithmeticTest {
    @Test
    void aPercentileIsTheNearestRank() {
        Samples samples = new Samples();
        samples.add(150);
        assertThat(samples.percentile(99)).isEqualTo(150);

        IntStream.range(1, 150).forEach(samples::add);
        assertThat(samples.median()).isEqualTo(75);
        assertThat(samples.percentile(99)).isEqualTo(149);
    }

    @Test
    void aTargetAppliesToTheFigureOrToItsRatio() {
        Row row = Row.of("start", 10_000, 1_500, "ms").beside("10 databases", 1_000);

        assertThat(row.isMissed()).isFalse();
        assertThat(row.expect(Relation.BELOW, 1_500).isMissed()).isTrue();
        assertThat(row.expectRatio(Relation.AT_LEAST, 1.6).isMissed()).isTrue();
        assertThat(row.expectRatio(Relation.AT_MOST, 1.5).line(""))
                .isEqualTo("| start | 10,000 | 1,500 ms | 1,000 ms (10 databases) | 1.50 × | ≤ 1.5 × | met |");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {"0 0", "10 10", "100 100", "0.504 0.5", "12.34 12.3", "1280.4 1,280", "-2.5 -2.5"})
    void numbersKeepTheirSignificantZeros(double value, String text) {
        assertThat(Numbers.format(value)).isEqualTo(text);
    }

    @Test
    void heapPerDatabaseLeavesOutTheBaseline() {
        Row row = IdleTrial.heapPerDatabase(1_010, 5e7 + 1_000 * 12 * 1024, 5e7);

        assertThat(row.value()).isEqualTo(12);
        assertThat(row.isMissed()).isTrue();
    }

    @Test
    void overcommittedDataIsRoundedUp() {
        assertThat(OvercommitTrial.keysPerDatabase(256 * Setup.MIB, 5, 10_000)).isEqualTo(132);
        assertThat(OvercommitTrial.keysPerDatabase(256 * Setup.MIB, 5, 1_024)).isEqualTo(1_280);
    }

    @Test
    void aMetricIsSummedOverItsMatchingSeries() {
        String metrics = "# TYPE a counter\na{group=\"x\"} 2.0\na{group=\"y\"} 3.0\na_total 7.0\n";

        assertThat(TenantCluster.sum(metrics, "a", "")).isEqualTo(5);
        assertThat(TenantCluster.sum(metrics, "a", "\"y\"")).isEqualTo(3);
        assertThatThrownBy(() -> TenantCluster.sum(metrics, "b", "")).hasMessageContaining("no metric b");
    }

    @Test
    void theTableGroupsRowsAndStatesDisturbancesAndFailures() throws InterruptedException {
        Report report = new Report(QuietRule.standard(true), _ -> {});
        report.add(Part.WAKE, Row.of("w", 100, 1, "ms"), true);
        for (int size : List.of(100, 200)) {
            report.add(Part.CREATE, Row.of("b", size, 1, "ms"), true);
            report.add(Part.CREATE, Row.of("a", size, 1, "ms"), size == 100);
        }
        report.attempt("a stage", () -> {
            throw new IOException("no space");
        });

        assertThat(report.table("Heading."))
                .startsWith("**Not valid as a measurement**")
                .containsSubsequence(
                        "| b | 100",
                        "| b | 200",
                        "| a | 100",
                        "| a | 200",
                        "(not valid)",
                        "| w |",
                        "**Failed**: a stage: no space");
    }
}
