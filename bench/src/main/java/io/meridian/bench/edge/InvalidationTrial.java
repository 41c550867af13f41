// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.load.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Times how long a distant edge or replica keeps returning the old value after the leader has acknowledged a write.
 *
 * <p>The time ends when the first read that returns the new value is sent. At an edge that read is a miss, whose round
 * trip is not part of the invalidation.
 */
record InvalidationTrial(Target leader, Target distant) {
    private static final int CLIENTS = 4;
    private static final int WARM_UP_KEYS = 200;
    private static final int WARM_UP_ROUNDS = 25;
    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(20).toNanos();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Writes and reads in pipelines: at the pace of {@link #run}, the JIT compilers would need minutes. */
    void warmUp() throws IOException {
        try (RespClient writer = RespClient.open(leader, TIMEOUT);
                RespClient reader = RespClient.open(distant, TIMEOUT)) {
            for (int round = 0; round < WARM_UP_ROUNDS; round++) {
                reader.callAll(WARM_UP_KEYS, key -> List.of("GET", "warm-up:" + key));
                for (int key = 0; key < WARM_UP_KEYS; key++) {
                    writer.call("INCR", "warm-up:" + key);
                }
            }
        }
    }

    Map<Figure, Double> run(int writes) throws IOException, InterruptedException {
        Queue<Double> delays = new ConcurrentLinkedQueue<>();
        Workers.run(CLIENTS, CLIENTS, client -> {
            try (RespClient writer = RespClient.open(leader, TIMEOUT);
                    RespClient reader = RespClient.open(distant.withConsistency("eventual"), TIMEOUT)) {
                String key = "watched:" + client;
                // The first write only gets the key into the cache.
                var _ = millisUntilVisible(writer, reader, key);
                for (int write = client; write < writes; write += CLIENTS) {
                    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_NANOS_MAX));
                    delays.add(millisUntilVisible(writer, reader, key));
                }
            }
        });
        Samples millis = new Samples();
        delays.forEach(millis::add);
        if (millis.median() < POLL_NANOS / 1e6) {
            throw new IOException("most reads never returned the old value, so it was not cached");
        }
        return Map.of(Figure.INVALIDATION_P50, millis.median(), Figure.INVALIDATION_P99, millis.percentile(99));
    }

    private static double millisUntilVisible(RespClient writer, RespClient reader, String key) throws IOException {
        String value = writer.call("INCR", key).orElseThrow();
        long acknowledged = System.nanoTime();
        for (long sent = acknowledged; sent - acknowledged < TIMEOUT.toNanos(); sent = System.nanoTime()) {
            if (reader.call("GET", key).filter(value::equals).isPresent()) {
                return (sent - acknowledged) / 1e6;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IOException("an overwritten value is still returned after " + TIMEOUT.toSeconds() + " s");
    }
}
