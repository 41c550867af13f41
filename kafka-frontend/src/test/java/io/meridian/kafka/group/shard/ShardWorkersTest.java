// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ShardWorkersTest {
    @Test
    @Timeout(60)
    void aTenantWithManyBusyDatabasesLeavesThreadsToOthers() throws InterruptedException {
        int databases = 2 * ShardWorkers.THREADS_MAX;
        CountDownLatch submitted = new CountDownLatch(databases);
        CountDownLatch saturated = new CountDownLatch(ShardWorkers.TENANT_THREADS_MAX);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        AtomicInteger started = new AtomicInteger();
        try (ShardWorkers workers = new ShardWorkers();
                ExecutorService loops = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < databases; i++) {
                loops.execute(() -> {
                    submitted.countDown();
                    var _ = workers.run("busy", () -> {
                        started.incrementAndGet();
                        saturated.countDown();
                        return release.join();
                    });
                });
            }
            try {
                submitted.await();
                saturated.await();
                assertThat(workers.run("other", started::get)).isEqualTo(ShardWorkers.TENANT_THREADS_MAX);
            } finally {
                release.complete(true);
            }
        }
        assertThat(started).hasValue(databases);
    }
}
