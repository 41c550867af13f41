// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.database.DayTable;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.PlacementRecord;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RegionSurvivalDaysTest {
    private DatabaseRecord record = RegionSurvivalDays.initial(asking(false));

    private static DatabaseRecord asking(boolean survivesRegion) {
        return DatabaseRecord.newBuilder()
                .setPlacement(PlacementRecord.newBuilder().setSurvivesRegion(survivesRegion))
                .build();
    }

    private void toggleOn(long... days) {
        for (long day : days) {
            record = RegionSurvivalDays.recorded(
                    record, asking(!record.getPlacement().getSurvivesRegion()), day);
        }
    }

    private LongStream billed(long first, long last) {
        return LongStream.rangeClosed(first, last).filter(day -> RegionSurvivalDays.includes(record, day));
    }

    @Test
    void aDayCountsIfTheSettingWasOnAtAnyTime() {
        toggleOn(2, 4, 6, 6, 9);

        assertThat(billed(0, 10)).containsExactly(2L, 3L, 4L, 6L, 9L, 10L);
    }

    @Test
    void theInitialSettingCountsUntilTheFirstChange() {
        record = RegionSurvivalDays.initial(asking(true));
        toggleOn(2);

        assertThat(billed(0, 10)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void anotherUpdateKeepsTheHistory() {
        toggleOn(2, 4);

        assertThat(RegionSurvivalDays.recorded(record, asking(false), 500)).isEqualTo(record);
    }

    @Test
    void aClockThatIsBehindDoesNotEraseTheDay() {
        toggleOn(5, 4);

        assertThat(billed(0, 10)).containsExactly(5L);
    }

    @Test
    void theHistoryIsBoundedAndCoversTheKeptDays() {
        for (long day = 0; day <= 400; day += 2) {
            toggleOn(day, day, day, day);
        }

        assertThat(record.getRegionSurvivalDaysCount()).isLessThanOrEqualTo(DayTable.DAYS_MAX / 2 + 1);
        assertThat(billed(401 - DayTable.DAYS_MAX, 400)).hasSize(Math.ceilDiv(DayTable.DAYS_MAX, 2));
    }
}
