// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.UsageByDay.Amounts;
import org.junit.jupiter.api.Test;

class UsageByDayTest {
    private static final Bytes NODE = Bytes.of("us-1");
    private static final Bytes OTHER = Bytes.of("eu-1");

    private final UsageByDay usage = new UsageByDay();

    private static Amounts of(long reads) {
        return new Amounts(reads, 2 * reads, 3, 4, 5, 0, 0);
    }

    @Test
    void duplicateAndLateReportsCountOnce() {
        usage.report(NODE, 7, of(10), 100);
        usage.report(NODE, 7, of(25), 101);
        usage.report(NODE, 7, of(25), 101);
        usage.report(NODE, 7, of(10), 101);
        usage.report(OTHER, 8, of(100), 101);

        assertThat(usage.on(100)).isEqualTo(of(10));
        assertThat(usage.on(101)).isEqualTo(new Amounts(115, 230, 3, 4, 5, 0, 0));
        assertThat(usage.reportedBy(NODE, 7)).isEqualTo(of(25));
    }

    @Test
    void aDayWithoutUsageIsNotStored() {
        usage.report(NODE, 7, of(10), 100);
        usage.report(NODE, 7, of(10), 102);

        assertThat(usage.days()).containsOnlyKeys(100L);
    }

    @Test
    void aRestartedNodeCountsFromZero() {
        usage.report(NODE, 7, of(10), 100);
        usage.report(NODE, 9, of(2), 100);

        assertThat(usage.on(100).reads()).isEqualTo(12);
        assertThat(usage.reportedBy(NODE, 7)).isEqualTo(Amounts.NOTHING);
    }

    @Test
    void theOldestDaysAreDroppedAndACopyIsEqual() {
        for (int day = 0; day < 2 * DayTable.DAYS_MAX; day++) {
            usage.report(NODE, 7, of(day + 1), day);
        }
        ByteWriter out = new ByteWriter(64);
        usage.copy().writeTo(out);

        UsageByDay copy = UsageByDay.readFrom(new ByteReader(out.toBytes()));

        assertThat(copy.days()).isEqualTo(usage.days()).hasSize(DayTable.DAYS_MAX);
        assertThat(copy.reportedBy(NODE, 7)).isEqualTo(of(2 * DayTable.DAYS_MAX));
    }
}
