// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.timer;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates thread pools that have no threads while they are idle. */
public final class IdlePools {
    private static final long IDLE_SECONDS = 30;

    private IdlePools() {}

    /** A pool of daemon threads that all have this name. */
    public static ThreadPoolExecutor of(String name, int count, int waitingMax) {
        return of(Thread.ofPlatform().daemon().name(name).factory(), count, waitingMax);
    }

    public static ThreadPoolExecutor of(ThreadFactory threads, int count, int waitingMax) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), threads);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
