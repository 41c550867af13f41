// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Starves all voters of CPU: each runs only in short slices, at its own times, and is stopped in between, sometimes for
 * longer than an election timeout. Unlike a cgroup's quota, this needs no privileges.
 */
record Starvation() implements Fault {
    private static final Duration MIN = Duration.ofSeconds(10);
    private static final Duration MAX = Duration.ofSeconds(20);
    private static final long SLICE_NANOS = Duration.ofMillis(150).toNanos();
    private static final long STOPPED_NANOS_MAX = Duration.ofMillis(2_500).toNanos();

    @Override
    public String name() {
        return "starve voters";
    }

    @Override
    public boolean isOutage() {
        return true;
    }

    @Override
    public Optional<ActiveFault> inject(FaultContext context) {
        List<String> voters = context.voters();
        if (context.leader().isEmpty() || !voters.stream().allMatch(context::isUnaffected)) {
            return Optional.empty();
        }
        Duration duration = context.between(MIN, MAX);
        CompletableFuture<?>[] throttles = voters.stream()
                .map(node -> {
                    Random random = new Random(context.random().nextLong());
                    return BackgroundTask.start(
                                    "starvation of " + node, () -> throttle(context.cluster(), node, duration, random))
                            .done();
                })
                .toArray(CompletableFuture<?>[]::new);
        BackgroundTask all = new BackgroundTask(CompletableFuture.allOf(throttles));
        return Optional.of(
                new ActiveFault(String.join(", ", voters), Set.copyOf(voters), Set.copyOf(voters), duration, all));
    }

    private static void throttle(Cluster cluster, String node, Duration duration, Random random) {
        long end = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() - end < 0) {
            cluster.pause(node);
            LockSupport.parkNanos(random.nextLong(STOPPED_NANOS_MAX));
            cluster.resume(node);
            LockSupport.parkNanos(SLICE_NANOS);
        }
    }
}
