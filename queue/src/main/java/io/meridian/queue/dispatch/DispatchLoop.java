// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The dispatcher's thread, which exists only while it has work. Tasks are dropped once it is closed. Thread-safe. */
final class DispatchLoop implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(DispatchLoop.class);
    private static final long KEEP_ALIVE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("queue-dispatch").factory(), new ThreadPoolExecutor.DiscardPolicy());

    DispatchLoop() {
        thread.setKeepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        thread.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(logged(task));
    }

    Future<?> schedule(long delayNanos, Runnable task) {
        return thread.schedule(logged(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns a trigger that queues the task, unless it is queued already. */
    Runnable coalescing(Runnable task) {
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
                LOG.error("a task of the queue's dispatcher failed", failed);
            }
        };
    }

    void close() {
        thread.shutdownNow();
    }
}
