// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PerDatabaseLimitTest {
    private final PerDatabaseLimit limit = new PerDatabaseLimit(3, 5);

    @Test
    void aDatabaseAtItsLimitLeavesTheRestToOthers() {
        assertThat(limit.tryAcquire(1, 3)).isTrue();
        assertThat(limit.tryAcquire(1, 1)).isFalse();
        assertThat(limit.tryAcquire(2, 3)).isFalse();
        assertThat(limit.tryAcquire(2, 2)).isTrue();

        limit.release(1, 1);

        assertThat(limit.tryAcquire(2, 1)).isTrue();
        assertThat(limit.tryAcquire(3, 1)).isFalse();
    }
}
