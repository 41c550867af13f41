// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.bench.load.Workers;
import io.meridian.bench.load.Zipf;
import io.meridian.bench.system.EdgeServer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** Reads counters at the edge and increments them at the leader, at a fixed rate, with Zipf-distributed keys. */
final class ZipfTrial {
    /** Each sends ten commands a second, so it keeps its rate even if all its reads miss. */
    private static final int CLIENTS = 200;

    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    private static final double WRITE_SHARE = 0.05;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Target leader;
    private final EdgeServer edge;
    private final Zipf keys;
    private final Freshness freshness = new Freshness();

    ZipfTrial(Target leader, EdgeServer edge, int keys) {
        this.leader = leader;
        this.edge = edge;
        this.keys = new Zipf(keys);
    }

    /** Returns the edge's figures. Both caches keep their entries from earlier runs. */
    Map<Figure, Double> run(Duration time) throws IOException, InterruptedException {
        freshness.restartCounting();
        long hitsBefore = edge.hits();
        LongAdder commands = new LongAdder();
        Workers.run(CLIENTS, CLIENTS, _ -> commands.add(runClient(time)));
        Map<Figure, Double> figures = new HashMap<>(freshness.figuresOfEdge(edge.hits() - hitsBefore));
        figures.put(Figure.ZIPF_RATE, commands.sum() * 1e9 / time.toNanos());
        return figures;
    }

    /** The simulated cache's figures for the last run. */
    Map<Figure, Double> figuresOfTtlCache() {
        return freshness.figuresOfTtlCache();
    }

    /** Returns the number of commands that it sent. */
    private long runClient(Duration time) throws IOException {
        RandomGenerator random = ThreadLocalRandom.current();
        try (RespClient writer = RespClient.open(leader, TIMEOUT);
                RespClient reader = RespClient.open(edge.target(), TIMEOUT)) {
            long started = System.nanoTime();
            long sent = 0;
            long due = random.nextLong(INTERVAL_NANOS);
            while (Math.max(due, System.nanoTime() - started) < time.toNanos()) {
                LockSupport.parkNanos(due - (System.nanoTime() - started));
                if (random.nextDouble() < WRITE_SHARE) {
                    write(writer, keys.draw(random));
                } else {
                    read(reader, keys.draw(random));
                }
                sent++;
                due += INTERVAL_NANOS;
            }
            return sent;
        }
    }

    private void write(RespClient writer, int key) throws IOException {
        long value = Long.parseLong(writer.call("INCR", "zipf:" + key).orElseThrow());
        freshness.wrote(key, value, System.nanoTime());
    }

    private void read(RespClient reader, int key) throws IOException {
        long sentNanos = System.nanoTime();
        freshness.readTtlCache(key, sentNanos);
        long value = Long.parseLong(reader.call("GET", "zipf:" + key).orElse("0"));
        freshness.readEdge(key, value, sentNanos);
    }
}
