// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks one at a time, on a thread that exists only while there is work. Thread-safe. */
public final class BackgroundThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundThread.class);

    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS = 5;

    private final String name;
    private final ScheduledThreadPoolExecutor executor;

    public BackgroundThread(String name) {
        this.name = name;
        this.executor = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name).factory());
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Returns false if the thread is closed, so that the task will never run. */
    public boolean schedule(Runnable task, long delayNanos) {
        try {
            var _ = executor.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    /** Returns a trigger for a task. Triggers that come before the task has started share one run. */
    public Runnable coalesced(Runnable task, Duration delay) {
        AtomicBoolean isDue = new AtomicBoolean();
        Runnable due = () -> {
            isDue.set(false);
            task.run();
        };
        return () -> {
            if (isDue.compareAndSet(false, true)) {
                var _ = schedule(due, delay.toNanos());
            }
        };
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failed) {
            LOG.error("a task of thread '{}' failed", name, failed);
        }
    }

    /** Interrupts the running task, and waits for it to end. */
    @Override
    public void close() {
        executor.shutdownNow();
        drain();
    }

    /** Like {@link #close} without an interrupt, which would close the channel that a task is writing to. */
    public void drain() {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("thread '{}' did not stop in time", name);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
