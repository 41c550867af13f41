// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.measure.Failure;
import io.meridian.bench.compare.measure.Figure;
import io.meridian.bench.compare.measure.FigureTest;
import io.meridian.bench.compare.measure.Sample;
import io.meridian.bench.compare.plan.Claim;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.FigureKey;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Peer;
import io.meridian.bench.machine.Usage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class ReportTest {
    private final Map<FigureKey, Figure> figures = new LinkedHashMap<>();

    @Test
    void theRatioIsComputedFromTheMedians() {
        figures.put(Load.GET.of(Peer.MERIDIAN), FigureTest.of(150_000, 100_000, 90_000));
        figures.put(Load.GET.of(Peer.REDIS_EVERYSEC), FigureTest.of(120_000, 125_000, 300_000));
        figures.put(Load.GET.of(Peer.VALKEY_EVERYSEC), FigureTest.of(100_000));

        Report report = new Report(PlanTest.plan(List.of(Row.GET)), figures, Map.of());

        assertThat(report.checkedValue(Row.GET.claims().getFirst())).hasValue(0.8);
        assertThat(report.passes()).isTrue();
        assertThat(report.markdown("heading"))
                .startsWith("heading\n")
                .contains("| 100.0 k/s | Redis everysec 125.0 k/s | 0.80 × | ≥ 0.80 × | ≥ 1.10 × | held |");
    }

    @Test
    void theSummaryMarksEachLossAndEachMissedTarget() {
        figures.put(Load.GET.of(Peer.MERIDIAN), FigureTest.of(120_000));
        figures.put(Load.GET.of(Peer.REDIS_EVERYSEC), FigureTest.of(100_000));
        figures.put(Load.GET.of(Peer.VALKEY_EVERYSEC), FigureTest.of(125_000));
        assertThat(summary(Row.GET))
                .startsWith("heading\n")
                .contains("| 120.0 k/s | Redis everysec 100.0 k/s | 1.20 ×, better | goal met: ≥ 1.10 × |")
                .contains("| Valkey everysec 125.0 k/s | 0.96 ×, **worse** | **goal missed**: ≥ 1.10 × |")
                .doesNotContain("Details");

        figures.put(Load.GET.of(Peer.REDIS_EVERYSEC), FigureTest.of(240_000));
        figures.put(Load.GET.of(Peer.VALKEY_EVERYSEC), FigureTest.of(120_100));
        assertThat(summary(Row.GET))
                .contains("| 0.50 ×, **worse** | **requirement missed**: ≥ 0.80 × |")
                .contains("| 1.00 × | **goal missed**");

        figures.remove(Load.GET.of(Peer.REDIS_EVERYSEC));
        assertThat(summary(Row.GET)).contains("| Redis everysec not measured |  | **not measured** |");
    }

    @Test
    void theSummaryMarksAHigherLatencyAsALossEvenIfItMeetsTheGoal() {
        Row row = Row.named("tail-1m-p99").getFirst();
        Claim claim = row.claims().getFirst();
        figures.put(claim.subject(), FigureTest.of(2));
        figures.put(claim.reference().orElseThrow(), FigureTest.of(0.5));

        assertThat(summary(row)).contains("| 4.00 ×, **worse** | goal met: ≤ 10.00 ms |");
    }

    private String summary(Row row) {
        return new Report(PlanTest.plan(List.of(row)), figures, Map.of()).summary("heading");
    }

    @Test
    void aRowBelowItsBoundFails() {
        figures.put(Load.GET.of(Peer.MERIDIAN), FigureTest.of(99_000));
        figures.put(Load.GET.of(Peer.REDIS_EVERYSEC), FigureTest.of(125_000));

        Report report = new Report(PlanTest.plan(List.of(Row.GET)), figures, Map.of());

        assertThat(report.passes()).isFalse();
        assertThat(report.markdown("")).contains("**missed**");
    }

    @Test
    void aMissingFigureIsReportedAndFails() {
        figures.put(Load.GET.of(Peer.MERIDIAN), FigureTest.of(99_000));

        Report report = new Report(
                PlanTest.plan(List.of(Row.GET)),
                figures,
                Map.of(Load.GET.of(Peer.REDIS_EVERYSEC), new Failure(3, "it did not start\nand more")));

        assertThat(report.passes()).isFalse();
        assertThat(report.markdown(""))
                .contains("Redis everysec not measured")
                .contains("Not measured: Redis everysec: GET, 50 connections: it did not start\n")
                .doesNotContain("and more");
    }

    @Test
    void aFailedRoundIsReportedAndFailsDespiteGoodRounds() {
        figures.put(Load.GET.of(Peer.MERIDIAN), FigureTest.of(150_000, 150_000));
        figures.put(Load.GET.of(Peer.REDIS_EVERYSEC), FigureTest.of(100_000, 100_000, 100_000));

        Report report = new Report(
                PlanTest.plan(List.of(Row.GET)),
                figures,
                Map.of(Load.GET.of(Peer.MERIDIAN), new Failure(1, "no leader")));

        assertThat(report.passes()).isFalse();
        assertThat(report.markdown(""))
                .contains("Failed 1 times, measured 2 times: Meridian: GET, 50 connections: no leader\n");
    }

    @Test
    void theNoteComesFromTheMedianSample() {
        figures.put(
                Load.IDLE_MEMORY.of(Peer.MERIDIAN),
                new Figure(List.of(noted(1, "lowest"), noted(3, "highest"), noted(2, "middle"))));

        assertThat(new Report(PlanTest.plan(List.of(Row.IDLE)), figures, Map.of()).markdown(""))
                .contains("| middle |")
                .doesNotContain("lowest |", "highest |");
    }

    private static Sample noted(double value, String note) {
        return new Sample(value, OptionalDouble.empty(), Optional.empty(), note);
    }

    @Test
    void reportsCpuUsageByCategory() {
        Sample sample = new Sample(
                12.5, OptionalDouble.of(31.25), Optional.of(new Usage(1, 1.5, 0.5, 0.02, 0.01)), "p50 1.00 ms");
        figures.put(Load.IDLE_CPU.of(Peer.MERIDIAN), new Figure(List.of(sample)));
        figures.put(Load.IDLE_MEMORY.of(Peer.MERIDIAN), FigureTest.of(700));

        Report report = new Report(PlanTest.plan(List.of(Row.IDLE)), figures, Map.of());

        assertThat(report.passes()).isTrue();
        assertThat(report.markdown(""))
                .contains("| 12.5 % of a core | 12.5 – 12.5 % of a core | 31.3 µs | 1.50 | 0.50 | 0.03 | p50 1.00 ms |")
                .contains("| 700 MiB |  |  | ≤ 1536 MiB | ≤ 819 MiB | goal |");
    }

    @Test
    void showsEachSystemsSettingAndSkipsUnselectedPeers() {
        figures.put(Load.GET.of(Peer.MERIDIAN), FigureTest.withSetting(100_000, "2 generator threads"));
        figures.put(Load.GET.of(Peer.VALKEY_EVERYSEC), FigureTest.withSetting(80_000, "1 generator thread"));

        Report report = new Report(PlanTest.plan(List.of(Row.GET), "valkey"), figures, Map.of());

        assertThat(report.passes()).isTrue();
        assertThat(report.markdown(""))
                .contains(
                        "| 100.0 k/s (2 generator threads) | Valkey everysec 80.0 k/s (1 generator thread) | 1.25 × |")
                .doesNotContain("Redis");
    }

    @Test
    void anAbsoluteBoundShowsThePeerWithoutDependingOnIt() {
        figures.put(Load.TAIL_10M_P999.of(Peer.MERIDIAN), FigureTest.of(12));
        figures.put(Load.TAIL_10M_P999.of(Peer.VALKEY_EVERYSEC), FigureTest.of(3));

        Report report = new Report(PlanTest.plan(List.of(Row.TAIL_10M_P999), "valkey"), figures, Map.of());

        assertThat(report.markdown(""))
                .contains("| 12.00 ms | Valkey everysec 3.00 ms | 4.00 × | ≤ 100.00 ms | ≤ 10.00 ms | held |");
    }
}
