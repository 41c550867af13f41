// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.usage.DatabaseUsage.State;
import io.meridian.engine.Bytes;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnership.Stage;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.TopicUsage;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Groups are read one after another, so a move may fall between two answers. */
class UsageReaderTest {
    private static final Layout FIRST = Layout.first("us/0");
    private static final Layout SPLIT = FIRST.moved(Bytes.of("eu:"), "eu/0");
    private static final Layout JOINED = SPLIT.moved(Bytes.EMPTY, "eu/0");

    private static GroupUsage part(boolean isOpen, Optional<KeyOwnership> ownership) {
        return new GroupUsage(
                isOpen,
                ownership,
                1,
                10,
                UsageByDay.NONE,
                DayTable.empty(1).plus(5, 100),
                QueueUsage.NONE,
                TopicUsage.Report.NONE);
    }

    private static GroupUsage serving(String group, Layout layout) {
        return part(true, Optional.of(new KeyOwnership(group, layout, layout, Stage.SETTLED, 1, 0)));
    }

    private static DatabaseUsage combine(Layout layout, Map<String, GroupUsage> parts) {
        return UsageReader.combine(layout, parts, _ -> false);
    }

    private static State stateOf(Layout layout, GroupUsage us, GroupUsage eu) {
        return combine(layout, Map.of("us/0", us, "eu/0", eu)).state();
    }

    @Test
    void aDayOfRegionSurvivalIsMarkedUnlessItHasNoUsage() {
        Map<String, GroupUsage> parts = Map.of("us/0", serving("us/0", FIRST));
        UsageTotals plain = UsageReader.combine(FIRST, parts, day -> day > 5).on(5);

        DatabaseUsage usage = UsageReader.combine(FIRST, parts, day -> day >= 5).withUnreported(Map.of(), 6);

        assertThat(plain.regionSurvival()).isEmpty();
        assertThat(usage.on(5).regionSurvival()).contains(plain);
        assertThat(usage.on(6)).isEqualTo(UsageTotals.NOTHING);
    }

    @Test
    void theGroupsOfASplitDatabaseAreAddedUp() {
        DatabaseUsage usage = combine(SPLIT, Map.of("us/0", serving("us/0", SPLIT), "eu/0", serving("eu/0", SPLIT)));

        assertThat(usage.state()).isEqualTo(State.COMPLETE);
        assertThat(usage.on(5).byteSeconds()).isEqualTo(200);
        assertThat(usage.bytes()).isEqualTo(20);
    }

    @Test
    void answersThatCouldCountTwiceOrMissAPartAreDisputed() {
        assertThat(stateOf(SPLIT, serving("us/0", SPLIT), serving("eu/0", JOINED)))
                .isEqualTo(State.DISPUTED);
        assertThat(stateOf(SPLIT, serving("us/0", SPLIT), serving("eu/0", FIRST)))
                .isEqualTo(State.DISPUTED);
        assertThat(stateOf(SPLIT, serving("us/0", SPLIT), part(true, Optional.empty())))
                .isEqualTo(State.DISPUTED);
        assertThat(combine(FIRST, Map.of("us/0", serving("us/0", SPLIT))).state())
                .isEqualTo(State.DISPUTED);
        assertThat(combine(SPLIT, Map.of("us/0", serving("us/0", SPLIT))).state())
                .isEqualTo(State.DISPUTED);
    }

    @Test
    void aDroppedPartClosesTheDatabase() {
        assertThat(stateOf(SPLIT, serving("us/0", SPLIT), part(false, Optional.empty())))
                .isEqualTo(State.CLOSED);
    }
}
