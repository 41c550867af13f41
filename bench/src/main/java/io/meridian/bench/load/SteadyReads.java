// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Clients that each read a small key at a fixed rate.
 *
 * <p>Latency counts from when a read was due, even if the previous read delayed sending it. This avoids coordinated
 * omission, where a one-second stall would count as a single slow read.
 */
public final class SteadyReads {
    /** The number of connections: enough for every event loop of a node to have some. */
    public static final int CLIENTS = 8;
    /** The reads per second on each connection. */
    public static final int RATE = 50;

    private static final long PAUSE_NANOS = 1_000_000_000L / RATE;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String key;
    private final List<CompletableFuture<Histogram>> clients = new ArrayList<>();
    private volatile long from = Long.MAX_VALUE;
    private volatile long until = Long.MAX_VALUE;

    private SteadyReads(String key) {
        this.key = key;
    }

    /** Starts reading a key at the target's consistency level. */
    public static SteadyReads start(Target target, String key) throws IOException {
        SteadyReads reads = new SteadyReads(key);
        Executor threads = task -> Thread.ofPlatform().daemon().start(task);
        for (int i = 0; i < CLIENTS; i++) {
            // Stagger the clients.
            long first = System.nanoTime() + PAUSE_NANOS * i / CLIENTS;
            RespClient client = RespClient.open(target, TIMEOUT);
            reads.clients.add(CompletableFuture.supplyAsync(() -> reads.run(client, first), threads));
        }
        return reads;
    }

    private Histogram run(RespClient client, long first) {
        Histogram latencies = new Histogram(3);
        try (client) {
            for (long due = first; due < until; due += PAUSE_NANOS) {
                for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
                    LockSupport.parkNanos(early);
                }
                boolean counts = due >= from;
                var _ = client.call("GET", key);
                if (counts) {
                    latencies.recordValue(System.nanoTime() - due);
                }
            }
            return latencies;
        } catch (IOException e) {
            throw new IllegalStateException("a GET failed", e);
        }
    }

    /** Starts recording, for reads that are due from now on. */
    public void startRecording() {
        from = System.nanoTime();
    }

    /** Stops once all reads already due are answered, and returns their latencies in nanoseconds. */
    public Histogram stop() throws InterruptedException {
        until = System.nanoTime();
        Histogram all = new Histogram(3);
        for (CompletableFuture<Histogram> client : clients) {
            try {
                all.add(client.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException("a reading client failed", e.getCause());
            }
        }
        return all;
    }
}
