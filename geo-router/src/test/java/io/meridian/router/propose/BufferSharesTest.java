// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Backpressure;
import io.meridian.router.testing.SilentConnection;
import org.junit.jupiter.api.Test;

/** One database's flood holds back its own sessions, and not its neighbours'. */
final class BufferSharesTest {
    private static final int NOISY = 0;
    private static final int NEIGHBOUR = 1;

    private final BufferBudget budget = new BufferBudget();
    private int resumed;
    private final Backpressure session = new Backpressure(
            new SilentConnection() {
                @Override
                public void resume() {
                    resumed++;
                }
            },
            () -> 0);

    private int flood(int window, long bytesEach) {
        int accepted = 0;
        for (; budget.admits(session, NOISY, window); accepted++) {
            budget.acquire(NOISY, bytesEach, window != TimeBudgets.NO_WINDOW);
        }
        return accepted;
    }

    @Test
    void neighbourIsAdmittedAlthoughTheBudgetIsFull() {
        assertThat(flood(TimeBudgets.NO_WINDOW, 10)).isEqualTo(65_536);

        assertThat(budget.admits(session, NEIGHBOUR, TimeBudgets.NO_WINDOW)).isTrue();
    }

    @Test
    void sessionWaitsForItsWindowUntilHalfIsAnswered() {
        assertThat(flood(100, 10)).isEqualTo(100);
        assertThat(budget.admits(session, NEIGHBOUR, 100)).isTrue();

        budget.release(NOISY, 40, 40, 400);
        assertThat(resumed).isZero();
        budget.release(NOISY, 10, 10, 100);

        assertThat(resumed).isOne();
        assertThat(flood(100, 10)).isEqualTo(50);
    }

    @Test
    void windowOfOneResumesItsSessionWithEachAnswer() {
        assertThat(flood(1, 10)).isOne();

        budget.release(NOISY, 1, 1, 10);

        assertThat(resumed).isOne();
    }

    @Test
    void windowAlsoLimitsBytes() {
        assertThat(flood(100, 600_000)).isEqualTo(2);
    }
}
