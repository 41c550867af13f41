// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.metadata.HostPort;
import io.meridian.server.demo.DemoCluster.Member;
import io.meridian.store.Replica;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Runs a typical workload on a demo cluster while the JVM records an AOT cache for faster starts (JEP 483, 514).
 *
 * <p>Clients connect to leaders, followers and learners, and use single commands, scripts, pipelines, every consistency
 * level and REST; one probe calls an admin port. At the end the database sleeps and wakes.
 */
public final class TrainingRun {
    private static final List<String> LEVELS = List.of("eventual", "session", "linearizable");
    private static final int CLIENTS_PER_NODE = 4;
    private static final int PIPELINE = 16;
    private static final int FILLING_PIPELINE = 1_000;
    // Enough for the tables to grow and for keys to be prefetched, as on a real node.
    private static final int KEYS = 30_000;
    private static final int WAKES = 3;
    private static final String VALUE = "v".repeat(100);

    /** Uses what the scripts of rate limiters and job queues do. */
    private static final String SCRIPT = """
        #!lua flags=allow-key-locking
        local used = redis.call('INCRBY', KEYS[1], tonumber(ARGV[1]))
        if used == 1 then
          redis.call('PEXPIRE', KEYS[1], math.floor(ARGV[2] / 2))
        end
        local job = cmsgpack.unpack(cmsgpack.pack({name = 'job:' .. used}))
        redis.call('XADD', KEYS[2], 'MAXLEN', '~', 100, '*', 'job', cjson.encode(job))
        return {used, redis.call('PTTL', KEYS[1])}
        """;

    private final DemoCluster cluster;
    private final int seconds;
    // Set before the clients start.
    private long endNanos;

    /** @param cluster must already be serving */
    public TrainingRun(DemoCluster cluster, int seconds) {
        this.cluster = cluster;
        this.seconds = seconds;
    }

    /** Runs until the time is up; throws if a client gets an error. */
    public void run() throws IOException, InterruptedException {
        try (DemoClient client = new DemoClient(cluster.members().getFirst().resp())) {
            fill(client, KEYS);
        }
        probe(cluster.members().getFirst().admin());
        endNanos = System.nanoTime() + seconds * 1_000_000_000L;
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> clients = new ArrayList<>();
            for (Member member : cluster.members()) {
                for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                    String level = LEVELS.get(i % LEVELS.size());
                    clients.add(threads.submit(asCallable(() -> commands(member.resp(), level))));
                }
                clients.add(threads.submit(asCallable(() -> pipelines(member.resp()))));
                clients.add(threads.submit(asCallable(() -> rest(member.rest()))));
            }
            for (Future<?> client : clients) {
                try {
                    client.get();
                } catch (ExecutionException failed) {
                    throw new IOException("a client of the training run failed", failed.getCause());
                }
            }
        }
        sleepAndWake(cluster.members().getFirst());
    }

    private static void sleepAndWake(Member member) throws IOException {
        for (int round = 0; round < WAKES; round++) {
            try (DemoClient client = new DemoClient(member.resp())) {
                for (Replica replica : member.node().serving().store().replicas()) {
                    var _ = replica.sleep().sleep(0);
                }
                client.call("GET", key());
            }
        }
    }

    /** A client's workload loop. */
    private interface Work {
        void run() throws IOException;
    }

    private static Callable<Boolean> asCallable(Work work) {
        return () -> {
            work.run();
            return true;
        };
    }

    private boolean hasTimeLeft() {
        return System.nanoTime() - endNanos < 0;
    }

    private static String key() {
        return "key:" + ThreadLocalRandom.current().nextInt(KEYS);
    }

    /** Writes this many keys, a multiple of 1,000. */
    static void fill(DemoClient client, int keys) throws IOException {
        for (int first = 0; first < keys; first += FILLING_PIPELINE) {
            for (int i = 0; i < FILLING_PIPELINE; i++) {
                client.send("SET", "key:" + (first + i), VALUE);
            }
            for (int i = 0; i < FILLING_PIPELINE; i++) {
                client.reply();
            }
        }
    }

    /** Sends the liveness probe that an orchestrator sends from the start. */
    private static void probe(HostPort admin) throws IOException {
        try (DemoHttpClient client = new DemoHttpClient(admin, "")) {
            client.call("GET /livez", "");
        }
    }

    private void commands(InetSocketAddress address, String level) throws IOException {
        try (DemoClient client = new DemoClient(address)) {
            client.call("MERIDIAN", "CONSISTENCY", level);
            client.call("SCRIPT", "LOAD", SCRIPT);
            String digest = ScriptCommands.digestOf(Bytes.of(SCRIPT)).toString();
            while (hasTimeLeft()) {
                String key = key();
                client.call("SET", key, VALUE);
                client.call("GET", key);
                client.call("SET", key, VALUE, "EX", "100");
                client.call("INCR", "count:" + key);
                client.call("HSET", "hash:" + key, "field", VALUE);
                client.call("HGETALL", "hash:" + key);
                client.call("LPUSH", "list:" + key, VALUE);
                client.call("LTRIM", "list:" + key, "0", "9");
                client.call("LRANGE", "list:" + key, "0", "-1");
                client.call("EXPIRE", key, "100");
                client.call("ZINCRBY", "scores", "1", key);
                client.call("ZRANGE", "scores", "0", "9", "REV", "WITHSCORES");
                client.call("EVALSHA", digest, "2", "limit:" + key, "events", "1", "2000");
                client.call("MGET", key(), key(), key());
                client.call("DEL", "count:" + key());
                client.call("MULTI");
                client.call("SET", key, VALUE);
                client.call("GET", key);
                client.call("EXEC");
            }
        }
    }

    private void pipelines(InetSocketAddress address) throws IOException {
        try (DemoClient client = new DemoClient(address)) {
            for (int round = 0; hasTimeLeft(); round++) {
                // Rotates between writes only, mixed, and reads only.
                for (int i = 0; i < PIPELINE; i++) {
                    if (round % 3 == 0 || (round % 3 == 1 && i % 2 == 0)) {
                        client.send("SET", key(), VALUE);
                    } else {
                        client.send("GET", key());
                    }
                }
                for (int i = 0; i < PIPELINE; i++) {
                    client.reply();
                }
            }
        }
    }

    private void rest(InetSocketAddress address) throws IOException {
        try (DemoHttpClient client = new DemoHttpClient(address, DemoCluster.TOKEN)) {
            while (hasTimeLeft()) {
                client.call("GET /get/" + key(), "");
                client.call("POST /", "[\"SET\",\"" + key() + "\",\"" + VALUE + "\"]");
                client.call("POST /pipeline", "[[\"SET\",\"k\",\"1\"],[\"GET\",\"k\"]]");
            }
        }
    }
}
