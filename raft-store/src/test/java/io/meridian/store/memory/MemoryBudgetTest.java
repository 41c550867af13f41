// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.eviction.EvictionPolicy;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private long used;
    private boolean isHeapFull;
    private final MemoryBudget room = new MemoryBudget(MemoryRules.of(1_000), () -> used, () -> isHeapFull);

    @Test
    void bytesWithinTheLimitFit() {
        used = 900;

        assertThat(room.fits(99)).isTrue();
        assertThat(room.fits(100)).isTrue();
        assertThat(room.fits(101)).isFalse();
        assertThat(room.fits(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void aDatabaseOverItsOwnLimitHasAReserveOnlyWhileOthersHaveMemory() {
        MemoryRules.DatabaseRules small = new MemoryRules.DatabaseRules(Optional.of(100L), Optional.empty());
        room.rules(new MemoryRules(1_000, EvictionPolicy.NOEVICTION, Map.of(1, small)));

        assertThat(room.hasReserve(1, resident(500), 250)).isTrue();
        assertThat(room.hasReserve(1, resident(500), 249)).isFalse();
        assertThat(room.hasReserve(0, resident(2_000), -1_000)).isTrue();
        assertThat(room.hasReserve(0, resident(100L << 20), 1_000 - (100L << 20)))
                .isFalse();
    }

    @Test
    void theLargestDatabaseOfASharedNodeIsRefusedFirst() {
        room.rules().overrides().share(true);
        used = 100;
        assertThat(room.hasSingleLimit())
                .as("one overdraft could fill the node")
                .isFalse();
        assertThat(room.freeBytesFor(1, resident(0), 900)).isEqualTo(800);

        used = 900;
        room.rebalance(() -> Map.of(1, 800L, 2, 100L));

        assertThat(room.hasSingleLimit()).isFalse();
        assertThat(room.freeBytesFor(1, resident(800), 100)).isZero();
        assertThat(room.freeBytesFor(2, resident(100), 100)).isEqualTo(77);
        assertThat(room.fairShares().largest()).containsExactly(new FairShares.Holder(1, 800));
        assertThat(room.bytesUntilOverdrawn(1, resident(800), 50)).isZero();
        assertThat(room.bytesUntilOverdrawn(1, resident(801), 49)).isNegative();
        assertThat(room.hasReserve(1, resident(801), 49))
                .as("workers can still drain a queue")
                .isTrue();
        assertThat(room.hasReserve(1, resident(800), 25)).isTrue();
        assertThat(room.hasReserve(1, resident(801), 24)).isFalse();
        assertThat(room.hasReserve(2, resident(100), 1))
                .as("the second to fill the node")
                .isFalse();
        assertThat(room.bytesUntilOverdrawn(3, resident(10), 0)).isPositive();

        room.rules(new MemoryRules(1_000, EvictionPolicy.ALLKEYS_LRU, Map.of()));
        room.rebalance(() -> Map.of(1, 800L, 2, 100L));
        assertThat(room.fairShares().largest()).as("it evicts instead").isEmpty();
        assertThat(room.fairShares().shareOf(1)).contains(800L);

        used = 100;
        room.rebalance(() -> Map.of(2, 100L));
        assertThat(room.fairShares().largest()).isEmpty();
    }

    @Test
    void removalsFreeMemoryImmediately() {
        used = 1_001;
        assertThat(room.fits(0)).isFalse();

        used = 0;
        assertThat(room.fits(1_000)).isTrue();
    }

    @Test
    void usageCannotGrowWhileTheHeapIsFull() {
        used = 500;
        assertThat(room.fits(100)).isTrue();

        isHeapFull = true;
        assertThat(room.fits(1)).isFalse();
        used = 400;
        assertThat(room.fits(100)).isTrue();
        assertThat(room.fits(101)).isFalse();

        isHeapFull = false;
        assertThat(room.fits(600)).isTrue();
    }

    /** Two regions' caches and a database without eviction, on a full node. */
    @Test
    void aDatabaseBelowItsShareIsLentMemoryThatOthersMustFree() {
        MemoryRules.DatabaseRules keeps =
                new MemoryRules.DatabaseRules(Optional.empty(), Optional.of(EvictionPolicy.NOEVICTION));
        room.rules(new MemoryRules(32_000, EvictionPolicy.ALLKEYS_LRU, Map.of(3, keeps)));
        used = 32_000;

        room.rebalance(() -> Map.of(1, 20_000L, 2, 4_000L, 3, 8_000L));

        assertThat(room.freeBytesFor(1, resident(20_000), room.freeBytes())).isZero();
        assertThat(room.freeBytesFor(2, resident(4_000), room.freeBytes())).isEqualTo(1_000);
        assertThat(room.freeBytesFor(3, resident(8_000), room.freeBytes())).isEqualTo(1_000);
        assertThat(room.freeBytesFor(4, resident(0), room.freeBytes()))
                .as("a new one")
                .isEqualTo(1_000);
        used = 32_600;
        assertThat(room.freeBytesFor(1, resident(20_000), room.freeBytes()))
                .as("to give back")
                .isEqualTo(-600);
        assertThat(room.freeBytesFor(2, resident(4_600), room.freeBytes())).isEqualTo(400);
    }

    /** Their leaders evict at the same time, before either sees what the other has done. */
    @Test
    void databasesShareTheNodesExcess() {
        room.rules(MemoryRules.of(12_000).withPolicy(EvictionPolicy.ALLKEYS_LRU));
        used = 16_000;
        assertThat(room.freeBytesFor(1, resident(12_000), room.freeBytes()))
                .as("before a tick")
                .isEqualTo(-3_000);

        room.rebalance(() -> Map.of(1, 9_000L, 2, 7_000L));

        assertThat(room.freeBytesFor(1, resident(9_000), room.freeBytes())).isEqualTo(-2_250);
        assertThat(room.freeBytesFor(2, resident(7_000), room.freeBytes())).isEqualTo(-1_750);
        assertThat(room.freeBytesFor(2, resident(1), room.freeBytes())).isEqualTo(-1);
    }

    @Test
    void nothingIsLentThatOthersCannotEvict() {
        room.rules(new MemoryRules(
                32_000,
                EvictionPolicy.NOEVICTION,
                Map.of(
                        1,
                        new MemoryRules.DatabaseRules(Optional.of(9_000L), Optional.of(EvictionPolicy.VOLATILE_LRU)))));
        used = 32_000;

        room.rebalance(() -> Map.of(1, 2_000L, 2, 30_000L));

        assertThat(room.freeBytesFor(1, resident(2_000), room.freeBytes())).isZero();
        used = 20_000;
        assertThat(room.freeBytesFor(1, resident(2_000), room.freeBytes())).isEqualTo(7_000);
        assertThat(room.freeBytesFor(2, resident(18_000), room.freeBytes())).isEqualTo(12_000);
    }

    private static DatabaseSize resident(long bytes) {
        return new DatabaseSize(bytes, bytes);
    }
}
