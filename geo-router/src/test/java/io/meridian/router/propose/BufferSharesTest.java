// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Backpressure;
import io.meridian.router.testing.SilentConnection;
import org.junit.jupiter.api.Test;

/** One database's flood holds back its own sessions, and not its neighbours'. */
final class BufferSharesTest {
    private static final int NOISY = 0;
    private static final int NEIGHBOUR = 1;

    private final BufferBudget budget = new BufferBudget(NodeBudget.ofHeap(NodeBudget.HEAP_BYTES_MIN));
    private int resumed;
    private final Backpressure session = new Backpressure(
            new SilentConnection() {
                @Override
                public void resume() {
                    resumed++;
                }
            },
            () -> 0);

    private int flood(int weight, long bytesEach) {
        int accepted = 0;
        for (; budget.admits(session, NOISY, weight > 0); accepted++) {
            budget.acquire(NOISY, bytesEach, weight);
        }
        return accepted;
    }

    @Test
    void neighbourIsAdmittedAlthoughTheBudgetIsFull() {
        assertThat(flood(0, 10)).isEqualTo(65_536);

        assertThat(budget.admits(session, NEIGHBOUR, false)).isTrue();
    }

    @Test
    void sessionWaitsForItsWindowUntilHalfIsAnswered() {
        assertThat(flood(16, 10)).isEqualTo(128);
        assertThat(budget.admits(session, NEIGHBOUR, true)).isTrue();

        budget.release(NOISY, 54, 54 * 16, 540);
        assertThat(resumed).isZero();
        budget.release(NOISY, 10, 10 * 16, 100);

        assertThat(resumed).isOne();
        assertThat(flood(16, 10)).isEqualTo(64);
    }

    @Test
    void commandThatFillsTheWindowRunsAlone() {
        assertThat(flood(TimeBudgets.WINDOW, 10)).isOne();

        budget.release(NOISY, 1, TimeBudgets.WINDOW, 10);

        assertThat(resumed).isOne();
    }

    @Test
    void windowAlsoLimitsBytes() {
        assertThat(flood(1, 600_000)).isEqualTo(2);
    }
}
