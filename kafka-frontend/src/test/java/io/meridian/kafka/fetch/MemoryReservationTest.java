// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.router.budget.SharedBudget;
import io.meridian.time.NodeClock;
import org.junit.jupiter.api.Test;

final class MemoryReservationTest {
    private final SharedBudget budget = SharedBudget.standalone(800);
    private final MemoryReservation first = new MemoryReservation(budget, 0, 0, NodeClock.ofSystem());
    private final MemoryReservation second = new MemoryReservation(budget, 0, 0, NodeClock.ofSystem());

    @Test
    void aFetchGetsAtMostAnEighthAndNothingOfAFullBudget() {
        assertThat(first.reserve(500)).isEqualTo(100);
        assertThat(second.tryReserveAll(700)).isTrue();

        assertThat(first.reserve(1)).isZero();
        second.close();
        assertThat(first.reserve(1)).isEqualTo(1);
        assertThat(budget.used()).isEqualTo(101);
    }

    @Test
    void onlyARequestThatHoldsMemoryMayExceedTheBudget() {
        assertThat(first.tryReserveAll(800)).isTrue();

        assertThat(second.tryReserveAll(1)).isFalse();
        assertThat(second.resize(1)).isFalse();
        assertThat(first.tryReserveAll(100)).isTrue();
        assertThat(first.resize(1_000)).isTrue();

        first.close();
        second.close();
        assertThat(budget.used()).isZero();
    }

    @Test
    void aWaitEndsWhenThereIsRoomOrTheClientIsGone() {
        assertThat(first.tryReserveAll(800)).isTrue();
        MemoryReservation abandoned = new MemoryReservation(budget, 0, 3_600_000, () -> false, NodeClock.ofSystem());
        MemoryReservation patient =
                new MemoryReservation(budget, 0, 3_600_000, () -> first.resize(0), NodeClock.ofSystem());

        assertThat(abandoned.reserve(10)).isZero();
        assertThat(patient.reserve(10)).isEqualTo(10);
    }
}
