// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.control.common.ControlException;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.proto.UsageShare;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.YearMonth;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PricesTest {
    private static final long GIB = 1L << 30;
    private static final YearMonth FEBRUARY = YearMonth.of(2027, 2);
    private static final Prices PRICES = new Prices(
            "EUR",
            new BigDecimal("0.2"),
            new BigDecimal("0.03"),
            new BigDecimal("0.25"),
            BigDecimal.ZERO,
            new BigDecimal("0.5"),
            new BigDecimal("0.1"),
            new BigDecimal("1.5"));
    private static final UsageTotals DAY = new UsageTotals(
            new Amounts(100_000, 0, 0, GIB, 0, 0, 300_000),
            BigInteger.valueOf(28 * GIB * 86_400),
            DailyCounts.ZERO,
            new TopicCounts(100_000, GIB, BigInteger.valueOf(28 * GIB * 86_400)));

    @Test
    void theFactorAppliesOnlyToTheDaysOfRegionSurvival() {
        UsageTotals surviving = DAY.withRegionSurvival(DAY);

        assertThat(Stream.of(DAY, surviving, surviving.plus(DAY).plus(surviving))
                        .map(usage -> PRICES.costOf(usage, FEBRUARY).total().toPlainString()))
                .containsExactly("2.580000", "3.870000", "10.320000");
    }

    @Test
    void aDeletedDatabaseKeepsItsUsageWithRegionSurvival() {
        assertThat(Stream.of(DAY, DAY.plus(DAY.withRegionSurvival(DAY))))
                .allSatisfy(usage -> assertThat(
                                FinalUsages.totalsOf(FinalUsages.withTotals(UsageShare.newBuilder(), usage)))
                        .isEqualTo(usage));
    }

    @Test
    void costsAreExactDecimals() {
        UsageTotals usage = new UsageTotals(
                new Amounts(100_000, 50_001, 999, GIB, 2 * GIB, 7, 0),
                BigInteger.valueOf(4 * GIB * 14 * 86_400),
                new DailyCounts(5, 5, 5, 0, 0, 5),
                TopicCounts.ZERO);

        Prices.Cost cost = PRICES.costOf(usage, FEBRUARY);

        assertThat(Stream.of(cost.requests(), cost.bandwidth(), cost.storage(), cost.total())
                        .map(BigDecimal::toPlainString))
                .containsExactly("0.300002", "0.090000", "0.500000", "0.890002");
        assertThat(usage.byteMonths(FEBRUARY)).isEqualTo(2 * GIB);
    }

    @Test
    void aMessageCostsTheSameHoweverOftenItIsAttempted() {
        Prices prices = new Prices(
                "EUR",
                BigDecimal.ONE,
                BigDecimal.ONE,
                BigDecimal.ONE,
                new BigDecimal("1.5"),
                BigDecimal.ONE,
                BigDecimal.ONE,
                BigDecimal.ONE);
        UsageTotals usage = new UsageTotals(
                Amounts.NOTHING, BigInteger.ZERO, new DailyCounts(200_001, 900_000, 1, 2, 3, GIB), TopicCounts.ZERO);

        assertThat(prices.costOf(usage, FEBRUARY).total().toPlainString()).isEqualTo("3.000015");
    }

    @Test
    void recordsCostInBothDirectionsAndTheirDiskHasItsOwnPrice() {
        UsageTotals usage = new UsageTotals(
                new Amounts(0, 0, 0, 0, 0, 0, 300_000),
                BigInteger.ZERO,
                DailyCounts.ZERO,
                new TopicCounts(100_000, GIB, BigInteger.valueOf(6 * GIB * 14 * 86_400)));

        Prices.Cost cost = PRICES.costOf(usage, FEBRUARY);

        assertThat(Stream.of(cost.records(), cost.disk(), cost.total()).map(BigDecimal::toPlainString))
                .containsExactly("2.000000", "0.300000", "2.300000");
    }

    @Test
    void hugeUsageDoesNotWrapAround() {
        long max = Long.MAX_VALUE;
        UsageTotals day = new UsageTotals(
                new Amounts(max, max, 0, max, max, 0, max),
                BigInteger.valueOf(max),
                DailyCounts.ZERO,
                new TopicCounts(max, max, BigInteger.valueOf(max)));

        assertThat(PRICES.costOf(day.plus(day), FEBRUARY).total())
                .isGreaterThan(PRICES.costOf(day, FEBRUARY).total());
    }

    @Test
    void everyDayOfTheKeptMonthsFitsIntoTheHistory() {
        for (long today = 20_000; today < 20_000 + 4 * 366; today++) {
            assertThat(today - Months.firstDay(Months.firstKept(today))).isLessThan(DayTable.DAYS_MAX);
        }
        long today = Months.lastDay(FEBRUARY);
        Months.requireKept(YearMonth.of(2026, 12), today);
        assertThatThrownBy(() -> Months.requireKept(YearMonth.of(2026, 11), today))
                .hasMessageContaining("from 2026-12 to 2027-02");
        assertThatThrownBy(() -> Months.requireKept(YearMonth.of(2027, 3), today))
                .isInstanceOf(ControlException.class);
    }
}
