// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.move.CleanupQueue.GroupStatus;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.control.move.CleanupQueue.SettledDatabase;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnership.Stage;
import io.meridian.engine.placement.Layout;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** According to the topology, two databases have moved from us/0 to us/1. This node leads both groups. */
final class CleanupQueueTest {
    private static final Layout BEFORE = Layout.first("us/0");
    private static final Layout AFTER = BEFORE.moved(Bytes.EMPTY, "us/1");
    private static final List<SettledDatabase> DATABASES =
            List.of(new SettledDatabase(0, "us/0", AFTER, List.of()), new SettledDatabase(1, "us/0", AFTER, List.of()));

    private final CleanupQueue leftOvers = new CleanupQueue();

    /** Both groups were failed over to a region that had the new layout, but not the copy. */
    @Test
    void keysThatNeverArrivedAreRecoveredAndTheOnlyCopyStays() {
        List<GroupStatus> groups = List.of(shown("us/0", BEFORE, Stage.SETTLED), shown("us/1", BEFORE, Stage.ARRIVING));

        assertThat(Stream.generate(
                                () -> leftOvers.next(DATABASES, groups, false).orElseThrow())
                        .limit(4))
                .allMatch(turn ->
                        turn.partition().group().equals("us/1") && turn.cleanup() instanceof CleanupQueue.Lacking);
    }

    @Test
    void aPartialCopyIsSweptIfItsSourceWasRestoredToBeforeTheMove() {
        List<GroupStatus> groups =
                List.of(new GroupStatus("us/0", true, true, Map.of()), shown("us/1", BEFORE, Stage.SWEEPING));

        assertThat(leftOvers.next(List.of(new SettledDatabase(0, "us/0", BEFORE, List.of())), groups, false))
                .contains(new CleanupQueue.Assignment(new Partition(0, "us/1"), new CleanupQueue.Outdated(BEFORE)));
    }

    @Test
    void aTaskThatNeverFinishesBlocksNoOther() {
        List<GroupStatus> groups = List.of(shown("us/0", AFTER, Stage.SWEEPING), shown("us/1", AFTER, Stage.SETTLED));

        assertThat(Stream.generate(() -> leftOvers
                                .next(DATABASES, groups, false)
                                .orElseThrow()
                                .partition())
                        .limit(3))
                .containsExactly(new Partition(0, "us/0"), new Partition(1, "us/0"), new Partition(0, "us/0"));
    }

    private static GroupStatus shown(String group, Layout layout, Stage stage) {
        KeyOwnership ownership = new KeyOwnership(group, layout, layout, stage, 1, 0);
        return new GroupStatus(group, true, true, Map.of(0, ownership, 1, ownership));
    }
}
