// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.alarm;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread for short tasks and timers, which exists only while it has work. Thread-safe. */
public final class TaskLoop implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(TaskLoop.class);
    private static final long KEEP_ALIVE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor thread;

    public TaskLoop(String name) {
        thread = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name).factory(), new ThreadPoolExecutor.DiscardPolicy());
        thread.setKeepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(logged(task));
    }

    public Future<?> schedule(long delayNanos, Runnable task) {
        return thread.schedule(logged(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns a trigger that queues the task, unless it is queued already. */
    public Runnable coalescing(Runnable task) {
        AtomicBoolean isQueued = new AtomicBoolean();
        Runnable once = () -> {
            isQueued.set(false);
            task.run();
        };
        return () -> {
            if (isQueued.compareAndSet(false, true)) {
                execute(once);
            }
        };
    }

    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failed) {
                LOG.error("a task of thread '{}' failed", Thread.currentThread().getName(), failed);
            }
        };
    }

    /** Drops the waiting tasks, and all later ones. */
    public void close() {
        thread.shutdownNow();
    }
}
