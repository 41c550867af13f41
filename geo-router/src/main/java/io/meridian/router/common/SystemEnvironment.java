// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.time.NodeClock;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The {@link Environment} of a real node. */
final class SystemEnvironment implements Environment {
    private final NodeClock clock;
    private final SecureRandom ids = new SecureRandom();

    SystemEnvironment(NodeClock clock) {
        this.clock = clock;
    }

    @Override
    public NodeClock clock() {
        return clock;
    }

    @Override
    public long stopwatchNanos() {
        return clock.nanos();
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public long uniqueId() {
        return ids.nextLong();
    }

    @Override
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long millis) {
        return future.orTimeout(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void runInBackground(Runnable task) {
        Thread.startVirtualThread(task);
    }
}
