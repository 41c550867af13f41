// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The threads on which Kafka's coordinator code runs. They are platform threads, so that a long assignment is preempted
 * and holds no carrier of the virtual threads. Thread-safe.
 */
final class ShardWorkers implements AutoCloseable {
    /**
     * Limit (coordinator): Threads of all coordinators of a node | {THREADS_MAX}; {TENANT_THREADS_MAX} for all
     * databases of one owner | The owner's databases take turns
     */
    static final int THREADS_MAX = 16;

    /** A database uses one thread at a time, but a tenant may have any number of databases. */
    static final int TENANT_THREADS_MAX = 2;

    private static final long THREAD_IDLE_SECONDS = 10;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("kafka-groups-", 0).factory());

    /** Only the tenants that have a running or waiting task. Guarded by the monitor. */
    private final Map<String, Tenant> tenants = new HashMap<>();

    private static final class Tenant {
        final Semaphore permits = new Semaphore(TENANT_THREADS_MAX, true);
        int tasks;
    }

    ShardWorkers() {
        threads.allowCoreThreadTimeOut(true);
    }

    /** Runs a task when it is its turn among those of its tenant, and waits for the result. */
    <T> T run(String tenantName, Supplier<T> task) {
        Tenant tenant = enter(tenantName);
        tenant.permits.acquireUninterruptibly();
        try {
            return CompletableFuture.supplyAsync(task, threads).join();
        } finally {
            tenant.permits.release();
            leave(tenantName);
        }
    }

    private synchronized Tenant enter(String name) {
        Tenant tenant = tenants.computeIfAbsent(name, _ -> new Tenant());
        tenant.tasks++;
        return tenant;
    }

    private synchronized void leave(String name) {
        tenants.computeIfPresent(name, (_, tenant) -> --tenant.tasks == 0 ? null : tenant);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
