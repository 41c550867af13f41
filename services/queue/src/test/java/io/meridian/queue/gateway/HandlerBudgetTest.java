// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.DatabaseIds;
import io.meridian.queue.gateway.HandlerBudget.Permit;
import io.meridian.router.budget.SharedBudget;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HandlerBudgetTest {
    private static final int MIB = 1 << 20;
    private static final int SHOP = DatabaseIds.CONFIGURED_MAX + 1;
    private static final int BLOG = SHOP + 1;

    private final HandlerBudget budget = new HandlerBudget(SharedBudget.standalone(8 * MIB));

    private List<Permit> fill(int database) {
        return IntStream.range(0, HandlerBudget.DATABASE_HANDLERS_MAX)
                .mapToObj(_ -> budget.acquire(database))
                .toList();
    }

    @Test
    void aDatabaseAtItsLimitOfHandlersDoesNotAffectAnother() {
        List<Permit> permits = fill(SHOP);
        assertThatThrownBy(() -> budget.acquire(SHOP)).hasMessageStartingWith("this database has too many");
        budget.acquire(BLOG).release();
        permits.getFirst().release();
        budget.acquire(SHOP).release();
    }

    @Test
    void allDatabasesTogetherAreLimited() {
        IntStream.range(0, HandlerBudget.NODE_HANDLERS_MAX / HandlerBudget.DATABASE_HANDLERS_MAX)
                .forEach(i -> fill(BLOG + i));
        assertThatThrownBy(() -> budget.acquire(SHOP)).hasMessageStartingWith("this node has too many");
    }

    @Test
    void largeResultsOfOneDatabaseLeaveRoomForOthersAndForSmallOnes() {
        Permit large = budget.acquire(SHOP);
        assertThat(large.tryCharge(6 * MIB)).isTrue();
        assertThat(large.tryCharge(7 * MIB)).isTrue();
        Permit second = budget.acquire(SHOP);
        assertThat(second.tryCharge(HandlerBudget.SMALL_BYTES_MAX)).isTrue();
        assertThat(second.tryCharge(HandlerBudget.SMALL_BYTES_MAX + 1)).isFalse();
        assertThat(budget.acquire(BLOG).tryCharge(MIB)).isTrue();
        large.release();
        assertThat(second.tryCharge(MIB)).isTrue();
    }
}
