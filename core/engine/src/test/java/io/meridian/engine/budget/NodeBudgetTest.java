// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class NodeBudgetTest {
    private static final long MIB = 1 << 20;

    private final NodeBudget budget = NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN);

    @Test
    void theTotalFollowsTheHeapAndTheMemoryLimit() {
        NodeBudget large = new NodeBudget(8192 * MIB, 2048 * MIB, 1);
        assertThat(large.bytesMax()).isEqualTo(2048 * MIB);

        large.keyBytesMax(5120 * MIB);

        assertThat(large.bytesMax()).isEqualTo(1024 * MIB);
    }

    @Test
    void theTotalShrinksWhileTheStateExceedsTheMemoryLimit() {
        long planned = budget.bytesMax();

        budget.stateBytes(360 * MIB);
        assertThat(budget.bytesMax()).isBetween(49 * MIB, 50 * MIB);

        budget.stateBytes(300 * MIB);
        assertThat(budget.bytesMax()).isEqualTo(planned);
    }

    @Test
    void aDatabaseAtItsShareStillGetsItsFirstReplyAndModestAmountsOfOtherUses() {
        fill(Use.QUERIES, 1);

        assertThat(budget.hasRoom(Use.REPLIES, 1, 10 * MIB)).isFalse();
        assertThat(budget.admits(Use.REPLIES, 1, 10 * MIB)).isTrue();
        budget.acquire(Use.REPLIES, 1, 10 * MIB);
        assertThat(budget.admits(Use.REPLIES, 1, 10 * MIB)).isFalse();
        assertThat(budget.tryAcquire(Use.BLOCKED, 1, 2 * MIB)).isTrue();
    }

    @Test
    void smallRequestsSucceedWhileTheBudgetIsOverdrawn() {
        budget.acquire(Use.REQUESTS, 1, 2 * budget.bytesMax());

        assertThat(budget.tryAcquire(Use.QUERIES, 2, 64 << 10)).isTrue();
        assertThat(budget.admits(Use.REPLIES, 2, MIB)).isFalse();
    }

    @Test
    void randomRequestsNeverExceedWhatMayBeGranted() {
        long seed = Long.getLong("seed", new SplittableRandom().nextLong());
        SplittableRandom random = new SplittableRandom(seed);
        List<Use> uses = List.of(Use.values());
        List<Runnable> releases = new ArrayList<>();
        for (int i = 0; i < 50_000; i++) {
            Use use = uses.get(random.nextInt(uses.size()));
            int database = random.nextInt(200);
            long bytes = random.nextLong(1L << random.nextInt(10, 27));
            if (random.nextBoolean() ? budget.admits(use, database, bytes) : budget.hasRoom(use, database, bytes)) {
                budget.acquire(use, database, bytes);
                releases.add(() -> budget.release(use, database, bytes));
            } else if (!releases.isEmpty()) {
                releases.remove(random.nextInt(releases.size())).run();
            }
            assertThat(budget.used()).as("seed %d", seed).isLessThanOrEqualTo(budget.grantedBytesMax());
        }
        releases.forEach(Runnable::run);

        assertThat(budget.used()).isZero();
        assertThat(budget.hasRoom(Use.CURSORS, 1, 64 * MIB)).isTrue();
    }

    @Test
    void aNodeThatSharesItsProcessGetsTheBudgetOfTheSmallestHeap() {
        assertThat(new NodeBudget(200 * MIB, 120 * MIB, 9).databaseBytesMax()).isGreaterThan(64 * MIB);
        assertThat(new NodeBudget(200 * MIB, 120 * MIB, 1).bytesMax()).isEqualTo(40 * MIB);
    }

    @Test
    void anIdleNodeWithTheSmallestHeapHasRoomForTheLargestQueryOrCursor() {
        assertThat(budget.hasRoom(Use.QUERIES, 1, 64 * MIB)).isTrue();
        assertThat(budget.hasRoom(Use.CURSORS, 1, 64 * MIB)).isTrue();
        assertThat(budget.hasRoom(Use.QUERIES, 1, budget.databaseBytesMax())).isTrue();
        assertThat(budget.hasRoom(Use.QUERIES, 1, budget.databaseBytesMax() + 4))
                .isFalse();
    }

    @Test
    void aDatabaseThatTakesAllItCanInSeveralUsesLeavesRoomForALargeRequestOfAnother() {
        fill(Use.CURSORS, 1);
        fill(Use.QUERIES, 1);
        fill(Use.REQUESTS, 1);

        assertThat(budget.tryAcquire(Use.REQUESTS, 2, 10 * MIB)).isTrue();
    }

    @Test
    void smallRequestsSucceedWhileManyDatabasesTakeAllTheyCan() {
        for (int database = 1; database <= 20; database++) {
            fill(Use.QUERIES, database);
        }

        assertThat(budget.used()).isLessThanOrEqualTo(budget.bytesMax());
        assertThat(budget.tryAcquire(Use.QUERIES, 21, 8 * MIB)).isFalse();
        assertThat(budget.tryAcquire(Use.QUERIES, 21, 256 << 10)).isTrue();
    }

    @Test
    void lastingUsesLeaveRoomForRequests() {
        for (int database = 1; database <= 1000; database++) {
            fill(Use.CURSORS, database);
        }

        assertThat(budget.tryAcquire(Use.REQUESTS, 0, 8 * MIB)).isTrue();
    }

    @Test
    void aReservationSaysWhetherARetryCanHelpAndGivesEverythingBack() {
        try (Reservation first = budget.reserve(Use.QUERIES, 1);
                Reservation second = budget.reserve(Use.QUERIES, 2)) {
            first.charge(60 * MIB);

            assertThatThrownBy(() -> second.charge(60 * MIB)).hasMessageStartingWith("BUSY");
            assertThatThrownBy(() -> first.charge(Long.MAX_VALUE)).hasMessageStartingWith("OOM");
            assertThat(budget.refusals(Use.QUERIES)).isEqualTo(2);

            first.release(59 * MIB);
            second.charge(60 * MIB);
            assertThat(budget.used(Use.QUERIES)).isEqualTo(61 * MIB);
        }

        assertThat(budget.used()).isZero();
    }

    private void fill(Use use, int database) {
        while (budget.hasRoom(use, database, 64 << 10)) {
            budget.acquire(use, database, 64 << 10);
        }
    }
}
