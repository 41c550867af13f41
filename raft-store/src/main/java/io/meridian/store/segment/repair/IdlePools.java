// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates thread pools that have no threads while they are idle. */
final class IdlePools {
    private static final long IDLE_SECONDS = 30;

    private IdlePools() {}

    static ExecutorService of(String name, int count, int waitingMax) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count,
                count,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(waitingMax),
                Thread.ofPlatform().daemon().name(name).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
