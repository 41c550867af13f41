// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.growth;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAccumulator;

/** One client for each target, which increments a counter ten times a second and checks every reply. */
final class Counters implements AutoCloseable {
    private static final long PAUSE_MILLIS = 100;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
    private final List<Future<Long>> counts;
    private volatile boolean isStopped;

    Counters(List<Target> targets) {
        this.counts = targets.stream()
                .map(target -> threads.submit(() -> count(target)))
                .toList();
    }

    private long count(Target target) throws IOException, InterruptedException {
        long count = 0;
        try (RespClient client = RespClient.open(target, Duration.ofMinutes(1))) {
            while (!isStopped) {
                long started = System.nanoTime();
                long reply = Long.parseLong(client.call("INCR", "counter").orElseThrow());
                slowestNanos.accumulate(System.nanoTime() - started);
                if (reply != ++count) {
                    throw new IOException("increment " + count + " returned " + reply);
                }
                Thread.sleep(PAUSE_MILLIS); // paces the load
            }
        }
        return count;
    }

    /** Returns the number of writes; throws if any has failed. */
    long stop() throws IOException, InterruptedException {
        isStopped = true;
        long sum = 0;
        try {
            for (Future<Long> count : counts) {
                sum += count.get();
            }
        } catch (ExecutionException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        return sum;
    }

    double slowestMillis() {
        return slowestNanos.get() / 1e6;
    }

    @Override
    public void close() {
        isStopped = true;
        threads.close();
    }
}
