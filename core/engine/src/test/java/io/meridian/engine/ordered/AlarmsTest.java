// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmsTest {
    private int notices;
    private final Alarms alarms = new Alarms(() -> notices++);

    @Test
    void onlyAnEarlierAlarmIsAnnounced() {
        alarms.set(1, 500);
        alarms.set(1, 500);
        alarms.set(1, 700);
        alarms.set(1, Alarms.NEVER);
        alarms.set(2, Alarms.NEVER);
        assertThat(notices).isOne();

        alarms.set(1, 900);
        alarms.set(1, 0);
        assertThat(notices).isEqualTo(3);
    }

    @Test
    void dueDatabasesAreListedAndIgnoredOnesSkipped() {
        for (int database = 0; database < 100; database++) {
            alarms.set(database, 1_000 - database);
        }
        alarms.set(98, Alarms.NEVER);
        List<Integer> due = new ArrayList<>();

        alarms.forEachDue(903, due::add);

        assertThat(due).containsExactlyInAnyOrder(97, 99);
        assertThat(alarms.earliest(_ -> false)).isEqualTo(901);
        assertThat(alarms.earliest(due::contains)).isEqualTo(904);
        assertThat(alarms.earliest(_ -> true)).isEqualTo(Alarms.NEVER);
    }

    @Test
    void onlyAKeyWithTheTagIsAnAlarm() {
        assertThat(Alarms.timeOf(Key.of(1L << 41).then("x").in(Alarms.TAG))).isEqualTo(1L << 41);
        assertThat(Alarms.timeOf(Key.of(5).in(Alarms.TAG + 1))).isEqualTo(Alarms.NEVER);
    }
}
