// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DayTableTest {
    private static List<Long> days(DayTable table) {
        return IntStream.range(0, table.rows()).mapToObj(table::day).toList();
    }

    @Test
    void daysStaySortedWhateverTheirOrderOfArrival() {
        DayTable table =
                DayTable.empty(2).plus(7, 1, 2).plus(3, 3, 4).plus(5, 5, 6).plus(3, 10, 20);

        assertThat(days(table)).containsExactly(3L, 5L, 7L);
        assertThat(table.value(table.rowOf(3), 1)).isEqualTo(24);
        assertThat(table.value(table.rowOf(5), 0)).isEqualTo(5);
        assertThat(table.rowOf(4)).isEqualTo(-1);
        assertThat(days(table.between(4, 7))).containsExactly(5L, 7L);
        assertThat(days(table.between(7, 3))).isEmpty();
    }

    @Test
    void countersNeitherOverflowNorBecomeNegative() {
        DayTable table = DayTable.empty(2).plus(1, Long.MAX_VALUE - 1, 5).plus(1, 2, -6);

        assertThat(table.value(0, 0)).isEqualTo(Long.MAX_VALUE);
        assertThat(table.value(0, 1)).isZero();
    }

    @Test
    void aDayBeforeAllOthersIsDroppedFromAFullTable() {
        DayTable table = DayTable.empty(1);
        for (int day = 1; day <= DayTable.DAYS_MAX; day++) {
            table = table.plus(day, 1);
        }

        assertThat(days(table.plus(0, 1))).isEqualTo(days(table));
    }
}
