// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class AwaitTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void eachKindOfWaitReportsATimeoutInItsOwnWay() {
        IOException refused = new IOException("refused");

        assertThat(Await.holdsWithin(Duration.ZERO, () -> false)).isFalse();
        assertThatThrownBy(() -> Await.until("rain", Duration.ZERO, () -> false))
                .isInstanceOf(AssertionError.class)
                .hasMessage("timed out after 0 s waiting for: rain");
        assertThatThrownBy(() -> Await.retry("rain", Duration.ZERO, () -> {
                    throw refused;
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasCause(refused);
    }

    @Test
    void retryOutlastsExceptionsButNotTheExitOfAServer() {
        AtomicInteger checks = new AtomicInteger();

        assertThatThrownBy(() -> Await.retry("an answer", LONG, () -> {
                    throw checks.incrementAndGet() < 3 ? new IOException("refused") : new ServerExitedException("gone");
                }))
                .isInstanceOf(ServerExitedException.class);

        assertThat(checks).hasValue(3);
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Await.until("rain", () -> false)).hasMessage("interrupted waiting for: rain");
        assertThatThrownBy(() -> Await.retry("rain", LONG, () -> false)).isInstanceOf(InterruptedException.class);
    }
}
