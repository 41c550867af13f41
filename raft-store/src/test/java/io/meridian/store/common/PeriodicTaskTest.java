// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PeriodicTaskTest {
    private final AtomicInteger rounds = new AtomicInteger();

    @Test
    void requestsMadeWhileTheTaskIsBlockedShareOneExtraRun() {
        Semaphore disk = new Semaphore(0);
        Runnable work = () -> {
            rounds.incrementAndGet();
            disk.acquireUninterruptibly();
        };
        try (PeriodicTask task =
                new PeriodicTask(Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("chore")), work)) {
            task.runSoon();
            Await.until("the work hangs", () -> rounds.get() == 1);
            for (int i = 0; i < 1_000; i++) {
                task.runSoon();
            }

            disk.release(1_001);

            Await.until("it is done again", () -> disk.availablePermits() <= 999);
            assertThat(rounds).hasValue(2);
        }
    }

    @Test
    void theTaskRepeatsWithoutRequestsEvenAfterAFailure() {
        Runnable work = () -> {
            if (rounds.incrementAndGet() == 1) {
                throw new IllegalStateException("on purpose");
            }
        };
        try (PeriodicTask task =
                new PeriodicTask(Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("chore")), work)) {
            task.repeat(1);

            Await.until("it is repeated", () -> rounds.get() > 2);
        }
    }
}
