// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.database.DayTable;
import io.meridian.proto.DatabaseRecord;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FormerOwnersTest {
    private DatabaseRecord record =
            DatabaseRecord.newBuilder().setOwner("ada").setLabel("shop").build();

    private void give(String owner, long day) {
        record = FormerOwners.recorded(
                record,
                record.toBuilder().setOwner(owner).setLabel("of " + owner).build(),
                day);
    }

    @Test
    void eachDayBelongsToWhoeverHadTheDatabaseAtItsEnd() {
        give("bob", 10);
        give("cy", 10);
        give("ada", 12);
        give("dan", 13);

        assertThat(LongStream.rangeClosed(9, 13).mapToObj(day -> FormerOwners.ownerOn(record, day)))
                .containsExactly("ada", "cy", "cy", "ada", "dan");
        assertThat(FormerOwners.labelFor(record, "cy")).isEqualTo("of cy");
        assertThat(FormerOwners.labelFor(record, "ada")).isEqualTo("of ada");
    }

    @Test
    void theHistoryIsBounded() {
        for (int change = 0; change < 1_000; change++) {
            give("owner-" + change, change / 3);
        }

        assertThat(record.getFormerOwnersCount()).isLessThanOrEqualTo(DayTable.DAYS_MAX);
        assertThat(FormerOwners.ownerOn(record, 333 - 91)).isEqualTo("owner-" + (3 * (333 - 91) + 2));
    }
}
