// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.usage.Prices;
import io.meridian.control.usage.Statement;
import io.meridian.control.usage.TopicCounts;
import io.meridian.control.usage.UsageTotals;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.queue.model.DailyCounts;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementCsvTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "=1+1",
                "+1",
                "-1",
                "@SUM(A1)",
                " =1",
                "＝1",
                "007",
                "1e5",
                "2027-01-01",
                "TRUE",
                "MARCH1",
                "Sept-2",
                "'a"
            })
    void aNameThatASpreadsheetWouldInterpretIsMarkedAsText(String name) {
        assertThat(StatementCsv.text(name)).isEqualTo("\"'" + name + "\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "team:1f", "a=b", "a, b", "Übung", "marketplace-2", "line\r\nbreak", ""})
    void otherNamesAreOnlyQuoted(String name) {
        assertThat(StatementCsv.text(name)).isEqualTo('"' + name + '"');
    }

    @Test
    void quotesAreDoubledAndNoPartOfACellStartsAFormula() {
        assertThat(StatementCsv.text("a\",\"=1")).isEqualTo("\"a\"\",\"\"=1\"");
        assertThat(StatementCsv.text("a;=1\n@x")).isEqualTo("\"a;'=1\n'@x\"");
        assertThat(StatementCsv.text("\t=1")).isEqualTo("\"'\t'=1\"");
    }

    @Test
    void everyRowHasTheColumnsOfTheHeader() {
        UsageTotals usage = new UsageTotals(
                new Amounts(150_000, 50_000, 3, 1 << 29, 1 << 29, 4, 30),
                BigInteger.valueOf(5_400),
                new DailyCounts(10, 12, 9, 1, 0, 70),
                new TopicCounts(20, 900, BigInteger.valueOf(7_200)));
        List<Statement.Line> lines =
                List.of(new Statement.Line("ada", "id", "shop", Statement.Subject.DELETED, usage, false));
        Prices prices = new Prices(
                "EUR",
                new BigDecimal("0.2"),
                BigDecimal.ONE,
                BigDecimal.ONE,
                BigDecimal.TEN,
                BigDecimal.TEN,
                BigDecimal.ONE,
                BigDecimal.TWO);

        String[] priced = StatementCsv.of(new Statement(YearMonth.of(2027, 1), true, Optional.of(prices), lines))
                .split("\r\n", -1);
        String[] free = StatementCsv.of(new Statement(YearMonth.of(2027, 1), true, Optional.empty(), lines))
                .split("\r\n", -1);

        String start = "2027-01,\"ada\",id,\"shop\",deleted,false,200000,150000,50000,4,3,1073741824,1.500,10,12,70,"
                + "20,900,30,2.000,";
        assertThat(priced)
                .containsExactly(
                        free[0], start + "EUR,0.400000,1.000000,0.000000,0.001000,0.005000,0.000000,1.406000", "");
        assertThat(free[1]).isEqualTo(start + ",,,,,,,");
        assertThat(free[0].split(",", -1)).hasSameSizeAs(free[1].split(",", -1));
    }
}
