// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.timer;

import com.alipay.sofa.jraft.util.timer.HashedWheelTimer;
import com.alipay.sofa.jraft.util.timer.Timeout;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The process-wide timer wheel, with a tick of 10 ms.
 *
 * <p>JRaft's own timers wake a thread every millisecond for each kind of timer; with 32 idle groups that alone used a
 * fifth of a core. Raft's timeouts are hundreds of milliseconds, so one coarse wheel serves every group and node in the
 * process. It is never shut down.
 */
public final class CoarseTimer {
    /** The length of a tick in milliseconds. A timeout fires up to this much late, never early. */
    public static final int TICK_MILLIS = 10;

    /** The most worker threads: plenty for slow fsyncs in a few groups at once. Idle workers exit. */
    private static final int WORKERS = 4;

    private static final AtomicInteger WORKER_NUMBER = new AtomicInteger();

    // 512 ticks are 5 s, so the longest common timeout takes one revolution.
    private static final HashedWheelTimer WHEEL =
            new HashedWheelTimer(task -> daemon(task, "meridian-timer"), TICK_MILLIS, TimeUnit.MILLISECONDS, 512);

    private static final ThreadPoolExecutor POOL = pool();

    private CoarseTimer() {}

    /**
     * Runs {@code task} once on the wheel's own thread, so it must not block.
     *
     * @param delayMillis not negative
     */
    public static Timeout runAfter(long delayMillis, Runnable task) {
        return WHEEL.newTimeout(_ -> task.run(), delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Runs timed work that may block, on a few threads shared by the process. */
    public static Executor workers() {
        return POOL;
    }

    private static ThreadPoolExecutor pool() {
        // The queue is unbounded only nominally: it holds at most the existing timers, a few per group.
        return IdlePools.of(
                task -> daemon(task, "meridian-timer-worker-" + WORKER_NUMBER.incrementAndGet()),
                WORKERS,
                Integer.MAX_VALUE);
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
