// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SharedBudgetTest {
    private static final int CREATED = 70_000;

    private final SharedBudget budget = SharedBudget.standalone(800);

    @Test
    void createdDatabaseGetsAnEighthAndAConfiguredOneTheRest() {
        assertThat(budget.tryAcquire(CREATED, 100)).isTrue();
        assertThat(budget.tryAcquire(CREATED, 1)).isFalse();
        assertThat(budget.tryAcquire(CREATED + 1, 100)).isTrue();
        assertThat(budget.tryAcquire(0, 601)).isFalse();
        assertThat(budget.tryAcquire(0, 600)).isTrue();

        budget.release(CREATED, 100);

        assertThat(budget.tryAcquire(CREATED, 100)).isTrue();
        assertThat(budget.used()).isEqualTo(800);
    }

    @Test
    void onlyTheDatabaseThatFilledTheBudgetIsBlamed() {
        assertThat(budget.acquire(0, 900)).isTrue();
        assertThat(budget.acquire(1, 10)).isTrue();

        assertThat(budget.acquire(0, 10)).isFalse();
        assertThat(budget.acquire(1, 10)).isTrue();
    }
}
