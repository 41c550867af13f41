// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.placement.Layout.Fence;
import io.meridian.store.lost.CopiedKeys;
import io.meridian.store.lost.LostMoves;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Group ap/0 has lost the end of epoch 0, in which a prefix moved to eu/0. */
final class SurvivingCopiesTest {
    private static final Bytes PREFIX = Bytes.of("p:");
    private static final Fence LEFT = new Fence("ap/0", 1, 50, 0);
    private static final Fence OPENED = new Fence("eu/0", 1, 20, 0);
    private static final Layout MOVED =
            Layout.first("ap/0").moved(PREFIX, "eu/0").with(LEFT).with(OPENED);
    private static final CopiedKeys COPIED = new CopiedKeys(Map.of(PREFIX, 50L));

    @Test
    void theWritesUpToTheFenceSurviveInTheTargetAndWhereverItMovesThem() {
        assertThat(decide(CopiedKeys.NONE, false, MOVED, LEFT)).isEqualTo(COPIED);
        Layout onward =
                MOVED.moved(PREFIX, "us/0").with(new Fence("eu/0", 1, 30, 0)).with(new Fence("us/0", 1, 9, 0));
        assertThat(decide(CopiedKeys.NONE, false, onward, LEFT)).isEqualTo(COPIED);
    }

    @Test
    void nothingSurvivesInATargetThatFellBackOrIsIncomplete() {
        assertThat(decide(COPIED, false, MOVED.moved(PREFIX, "ap/0"), LEFT, OPENED))
                .isEqualTo(CopiedKeys.NONE);
        assertThat(decide(COPIED, false, MOVED, LEFT, OPENED)).isEqualTo(CopiedKeys.NONE);
    }

    @Test
    void aMoveRestartedAfterTheFailoverHasCopiedNoLostWrite() {
        Layout again = MOVED.with(new Fence("ap/0", 1, 60, 7)).with(OPENED);
        assertThat(decide(CopiedKeys.NONE, false, again)).isEqualTo(CopiedKeys.NONE);
    }

    @Test
    void copiedKeysThatMoveBackKeepTheirWrites() {
        Layout back =
                MOVED.moved(PREFIX, "ap/0").with(new Fence("eu/0", 1, 30, 0)).with(new Fence("ap/0", 1, 60, 7));
        assertThat(decide(COPIED, false, back)).isEqualTo(COPIED);
    }

    @Test
    void keysThatFellBackToAGroupBeforeTheSourceLackItsWrites() {
        Layout earlier = Layout.first("ap/0")
                .moved(PREFIX, "us/0")
                .with(new Fence("us/0", 1, 9, 0))
                .with(LEFT)
                .with(OPENED);
        assertThat(decide(CopiedKeys.NONE, true, earlier, LEFT, OPENED)).isEqualTo(CopiedKeys.NONE);
    }

    @Test
    void aLaterMoveThatReplacesTheFenceLeavesDoubtUnlessTheCopyWasProvenBefore() {
        Layout back =
                MOVED.moved(PREFIX, "ap/0").with(new Fence("eu/0", 1, 30, 0)).with(new Fence("ap/0", 1, 60, 7));
        Layout more = MOVED.moved(Bytes.of("q:"), "eu/0")
                .with(new Fence("ap/0", 1, 60, 7))
                .with(new Fence("eu/0", 1, 30, 0));
        assertThat(find(CopiedKeys.NONE, false, back).isInDoubt()).isTrue();
        assertThat(find(CopiedKeys.NONE, false, more).isInDoubt()).isTrue();
        assertThat(find(CopiedKeys.NONE, false, MOVED, LEFT).isInDoubt()).isFalse();
        assertThat(find(new CopiedKeys(Map.of(Bytes.EMPTY, 50L, PREFIX, 50L)), false, back)
                        .isInDoubt())
                .isFalse();
    }

    private static CopiedKeys decide(CopiedKeys before, boolean hasReceived, Layout layout, Fence... lostFences) {
        return find(before, hasReceived, layout, lostFences).copied();
    }

    private static SurvivingCopies.Found find(
            CopiedKeys before, boolean hasReceived, Layout layout, Fence... lostFences) {
        Map<String, KeyOwnership> ownerships = new TreeMap<>();
        layout.groups()
                .forEach(group -> ownerships.put(
                        group, new KeyOwnership(group, layout, layout, KeyOwnership.Stage.SETTLED, 1, 0)));
        LostMoves lost = new LostMoves("ap/0", 0, Set.of("eu/0"), hasReceived, before);
        return SurvivingCopies.decide(lost, layout, ownerships, Set.of(lostFences)::contains);
    }
}
