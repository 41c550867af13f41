// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DatabaseBudgetTest {
    private final DatabaseBudget budget = new DatabaseBudget(3, 5);

    @Test
    void aDatabaseAtItsLimitLeavesTheRestToOthers() {
        assertThat(budget.tryAcquire(1, 3)).isTrue();
        assertThat(budget.tryAcquire(1, 1)).isFalse();
        assertThat(budget.tryAcquire(2, 3)).isFalse();
        assertThat(budget.tryAcquire(2, 2)).isTrue();

        budget.release(1, 1);

        assertThat(budget.tryAcquire(2, 1)).isTrue();
        assertThat(budget.tryAcquire(3, 1)).isFalse();
    }
}
