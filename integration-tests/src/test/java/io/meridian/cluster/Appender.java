// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A client that continuously appends to a list and reads its length back. Any error or wrong reply fails the test. */
public final class Appender implements AutoCloseable {
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final AtomicInteger written = new AtomicInteger();
    private final CompletableFuture<?> running;

    public Appender(LocalCluster cluster, String node, String key) {
        this(() -> cluster.client(node), key);
    }

    public Appender(Supplier<Client> connection, String key) {
        running = CompletableFuture.runAsync(
                () -> {
                    try (Client client = connection.get()) {
                        while (!isStopped.get()) {
                            String length = String.valueOf(written.get() + 1);
                            assertThat(client.run("RPUSH " + key + " " + written))
                                    .isEqualTo(length);
                            written.incrementAndGet();
                            assertThat(client.run("LLEN " + key)).isEqualTo(length);
                            Pace.pause();
                        }
                    }
                },
                task -> Thread.ofPlatform().daemon().start(task));
    }

    /** Waits until several more writes are acknowledged. */
    public void awaitMore() {
        int before = written.get();
        Await.until("more writes are acknowledged", () -> running.isDone() || written.get() > before + 10);
        var _ = running.getNow(null);
    }

    /** Stops the client and returns the list's expected length. */
    public String finish() {
        close();
        running.join();
        return written.toString();
    }

    @Override
    public void close() {
        isStopped.set(true);
    }
}
