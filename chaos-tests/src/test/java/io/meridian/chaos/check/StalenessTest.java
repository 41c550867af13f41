// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import org.junit.jupiter.api.Test;

class StalenessTest {
    /** The last instant at which a read may miss a write that was acknowledged at 40. */
    private static final int LIMIT = 40 + (int) Level.BOUND.toNanos();

    private static boolean isBroken(HistoryBuilder history) {
        return Staleness.checkBounded(history.operations()).isBroken();
    }

    /** Odd processes use one region and even ones another, each at its own node. */
    private static boolean breaksRegion(HistoryBuilder history) {
        return Staleness.checkRegion(history.operations()).isBroken();
    }

    private static HistoryBuilder overwritten() {
        return new HistoryBuilder("r").set(1, 10, 20, "a").set(1, 30, 40, "b");
    }

    @Test
    void anOverwrittenValueIsAllowedUpToTheBound() {
        assertThat(isBroken(overwritten().read(2, LIMIT, LIMIT + 9, "a", Level.BOUNDED)))
                .isFalse();
        assertThat(isBroken(overwritten().read(2, LIMIT + 1, LIMIT + 9, "a", Level.BOUNDED)))
                .isTrue();
        assertThat(isBroken(overwritten().read(2, LIMIT + 1, LIMIT + 9, "b", Level.BOUNDED)))
                .isFalse();
    }

    @Test
    void aMissingKeyIsOlderThanEveryWrite() {
        assertThat(isBroken(overwritten().read(2, LIMIT, LIMIT + 9, "nil", Level.BOUNDED)))
                .isTrue();
    }

    @Test
    void weakerLevelsHaveNoBound() {
        assertThat(isBroken(overwritten().read(2, LIMIT + 1, LIMIT + 9, "a", Level.SESSION)))
                .isFalse();
    }

    @Test
    void aConcurrentOrUnknownWriteMayBeTheLatest() {
        assertThat(isBroken(overwritten().set(3, 5, 35, "c").read(2, LIMIT + 1, LIMIT + 9, "c", Level.BOUNDED)))
                .isFalse();
        assertThat(isBroken(overwritten()
                        .unknown(3, 5, new Call.Set("c"))
                        .read(2, LIMIT + 1, LIMIT + 9, "c", Level.BOUNDED)))
                .isFalse();
    }

    @Test
    void countersAndListsAreComparedByTheirVersions() {
        HistoryBuilder counter = new HistoryBuilder("c").increment(1, 10, 20, 1).increment(1, 30, 40, 2);
        HistoryBuilder list = new HistoryBuilder("l").append(1, 10, 20, "a", 1).append(1, 30, 40, "b", 2);

        assertThat(isBroken(counter.read(2, LIMIT, LIMIT + 9, "1", Level.BOUNDED)))
                .isFalse();
        assertThat(isBroken(counter.read(3, LIMIT + 1, LIMIT + 9, "1", Level.BOUNDED)))
                .isTrue();
        assertThat(isBroken(list.range(2, LIMIT + 1, LIMIT + 9, Level.BOUNDED, "a", "b")))
                .isFalse();
        assertThat(isBroken(list.range(3, LIMIT + 1, LIMIT + 9, Level.BOUNDED, "a")))
                .isTrue();
    }

    @Test
    void aRegionReadSeesWhatAnotherNodeOfItsRegionHasAcknowledged() {
        assertThat(breaksRegion(overwritten().read(3, 41, 50, "b", Level.REGION)))
                .isFalse();
        assertThat(breaksRegion(overwritten().read(3, 41, 50, "a", Level.REGION)))
                .isTrue();
        assertThat(breaksRegion(overwritten().read(3, 41, 50, "nil", Level.REGION)))
                .isTrue();
        assertThat(breaksRegion(new HistoryBuilder("c").increment(1, 10, 20, 1).read(3, 21, 30, "nil", Level.REGION)))
                .isTrue();
        assertThat(breaksRegion(
                        new HistoryBuilder("l").append(1, 10, 20, "a", 1).range(3, 21, 30, Level.REGION)))
                .isTrue();
    }

    @Test
    void aRegionReadMayMissConcurrentAndUnknownWritesAndThoseOfOtherRegions() {
        assertThat(breaksRegion(overwritten().read(3, 39, 50, "a", Level.REGION)))
                .isFalse();
        assertThat(breaksRegion(overwritten().unknown(1, 41, new Call.Set("c")).read(3, 900, 910, "b", Level.REGION)))
                .isFalse();
        assertThat(breaksRegion(overwritten().read(2, 41, 50, "a", Level.REGION)))
                .isFalse();
        assertThat(breaksRegion(overwritten().read(3, 41, 50, "a", Level.SESSION)))
                .isFalse();
    }

    @Test
    void aRegionReadMayNotReturnAnotherRegionsValueThatItsOwnHasOverwritten() {
        HistoryBuilder history = new HistoryBuilder("r").set(2, 10, 20, "a").set(1, 30, 40, "b");

        assertThat(breaksRegion(history.read(3, 41, 50, "a", Level.REGION))).isTrue();
    }
}
