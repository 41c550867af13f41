// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ByteBudgetTest {
    private final ByteBudget budget = new ByteBudget(10);

    @Test
    void tryAcquireSucceedsUpToTheLimitAndChangesNothingBeyondIt() {
        assertThat(budget.tryAcquire(9)).isTrue();
        assertThat(budget.isExhausted()).isFalse();
        assertThat(budget.tryAcquire(2)).isFalse();
        assertThat(budget.used()).isEqualTo(9);
        assertThat(budget.tryAcquire(1)).isTrue();
        assertThat(budget.isExhausted()).isTrue();
    }

    @Test
    void acquireMayExceedTheLimitUntilTheBytesAreReleased() {
        assertThat(budget.acquire(15)).isEqualTo(15);
        assertThat(budget.tryAcquire(1)).isFalse();
        assertThat(budget.release(6)).isEqualTo(9);
        assertThat(budget.tryAcquire(1)).isTrue();
    }
}
