// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.common;

import io.meridian.store.timer.IdlePools;
import io.meridian.time.NodeClock;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The clock, randomness and executors of one store, which a simulation can replace. The store shuts the executors down
 * when it closes. Each scheduler must run one task at a time.
 *
 * @param random safe for any thread
 * @param timers runs the periodic ticks and other work that may be slow
 * @param alarms runs short tasks that must start on time, even during a slow tick
 * @param diskWork runs the periodic work that blocks on the disk, which may hang
 * @param spaceWork detects a filling disk in time, even while {@code diskWork} is stuck in a slow write
 * @param background writes snapshots
 * @param isWarm whether the JIT warm-up has ended
 */
public record StoreEnvironment(
        NodeClock clock,
        RandomGenerator random,
        ScheduledExecutorService timers,
        ScheduledExecutorService alarms,
        ScheduledExecutorService diskWork,
        ScheduledExecutorService spaceWork,
        ExecutorService background,
        BooleanSupplier isWarm) {
    /** Draws from the calling thread's own generator, so it is safe for any thread and takes no lock. */
    public static final RandomGenerator SYSTEM_RANDOM =
            () -> ThreadLocalRandom.current().nextLong();

    private static final int BACKGROUND_THREADS = 2;
    private static final int BACKGROUND_TASKS_MAX = 1_024;

    /** The environment of a real node. Its threads start with their first tasks, so an unused one needs no cleanup. */
    public static StoreEnvironment ofSystem(NodeClock clock, BooleanSupplier isWarm) {
        ScheduledThreadPoolExecutor timers = scheduler("meridian-store-timer");
        timers.setRemoveOnCancelPolicy(true);
        ThreadPoolExecutor background =
                IdlePools.of("meridian-store-background", BACKGROUND_THREADS, BACKGROUND_TASKS_MAX);
        return new StoreEnvironment(
                clock,
                SYSTEM_RANDOM,
                timers,
                scheduler("meridian-store-alarm"),
                scheduler("meridian-store-disk"),
                scheduler("meridian-store-space"),
                background,
                isWarm);
    }

    /** Each scheduler has its own thread, because threads in a shared pool would wake each other for every task. */
    private static ScheduledThreadPoolExecutor scheduler(String threadName) {
        return new ScheduledThreadPoolExecutor(1, DaemonThreads.named(threadName));
    }
}
