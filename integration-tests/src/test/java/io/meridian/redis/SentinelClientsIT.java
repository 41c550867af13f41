// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RSet;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisSentinelClient;

/** Unmodified clients that are set up for Sentinel keep writing when the leader is lost. Each checks its own writes. */
@Tag("long")
final class SentinelClientsIT {
    private static final String TOKEN = LocalCluster.token("us");
    private static final List<String> CLIENTS = List.of(
            "ioredis",
            "node-redis",
            "redis-py",
            "redis-rb",
            "redis-client",
            "jedis",
            "lettuce",
            "redisson",
            "redisson-replicated",
            "glide");
    private static final int WRITES_PER_PHASE = 5;

    @TempDir
    private Path folder;

    private volatile boolean isDone;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsFollowThePrimary(boolean isCutOff) throws Exception {
        Program node = Program.requireNode();
        Program python = Program.requirePython("redis", "apt install python3-redis");
        Program ruby = Program.require("ruby", "apt install ruby-redis");
        Program newerRuby = Program.requireFetched("redis-client", "redis-client-0/ruby");
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3), folder);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            String leader = cluster.awaitLeader("us");
            // The first sentinel of each client is the node that will be lost.
            List<String> nodes = Stream.concat(Stream.of(leader), cluster.plan().nodes().stream())
                    .distinct()
                    .toList();
            List<Integer> ports =
                    nodes.stream().map(name -> cluster.resp(name).getPort()).toList();
            Map<String, String> settings = Map.of(
                    "PORTS", ports.stream().map(String::valueOf).collect(Collectors.joining(",")), "TOKEN", TOKEN);
            List<Future<?>> clients = List.of(
                    threads.submit(() -> node.runChecks("js/sentinel.mjs", 4, settings)),
                    threads.submit(() -> python.runChecks("clients/sentinel.py", 1, settings)),
                    threads.submit(() -> ruby.runChecks("clients/sentinel.rb", 1, settings)),
                    threads.submit(() -> newerRuby.runChecks("clients/sentinel_redis_client.rb", 1, settings)),
                    threads.submit(() -> runJedis(ports)),
                    threads.submit(() -> runLettuce(ports)),
                    threads.submit(() -> runRedisson(ports)),
                    threads.submit(() -> runReplicatedRedisson(ports)));

            try (Client observer = cluster.client(nodes.getLast())) {
                try {
                    awaitWrites(observer, clients);
                    if (isCutOff) {
                        cluster.isolate(leader);
                    } else {
                        cluster.kill(leader);
                    }
                    Await.until(
                            "another node leads",
                            () -> observer.run("SET elected 1").equals("OK"));
                    awaitWrites(observer, clients);
                } finally {
                    isDone = true;
                    var _ = observer.run("SET done 1");
                }
            }
            for (Future<?> client : clients) {
                var _ = client.get();
            }
        }
    }

    /** A client that has ended has failed, and its future says why. */
    private static void awaitWrites(Client observer, List<Future<?>> clients) {
        Map<String, Long> before = new HashMap<>();
        CLIENTS.forEach(name -> before.put(name, observer.number("SCARD " + name)));
        long startNanos = System.nanoTime();
        Await.until(() -> before.keySet() + " write", () -> {
            before.entrySet().removeIf(client -> {
                boolean hasWritten =
                        observer.number("SCARD " + client.getKey()) >= client.getValue() + WRITES_PER_PHASE;
                if (hasWritten) {
                    System.out.println(client.getKey() + " has written after "
                            + Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + " ms");
                }
                return hasWritten;
            });
            return before.isEmpty() || clients.stream().anyMatch(Future::isDone);
        });
    }

    private void writeUntilDone(Consumer<String> add, Supplier<Number> size) {
        int acknowledged = 0;
        for (boolean isLast = false; !isLast; LockSupport.parkNanos(100_000_000)) {
            isLast = isDone;
            try {
                add.accept(Integer.toString(acknowledged));
                acknowledged++;
            } catch (RuntimeException failed) {
                System.out.println(failed);
            }
        }
        assertThat(size.get().intValue()).isEqualTo(acknowledged);
    }

    private void runJedis(List<Integer> ports) {
        JedisClientConfig login =
                DefaultJedisClientConfig.builder().password(TOKEN).build();
        try (RedisSentinelClient jedis = RedisSentinelClient.builder()
                .masterName("jobs")
                .sentinels(ports.stream()
                        .map(port -> new HostAndPort("127.0.0.1", port))
                        .collect(Collectors.toSet()))
                .sentinelClientConfig(login)
                .clientConfig(login)
                .build()) {
            writeUntilDone(member -> jedis.sadd("jedis", member), () -> jedis.scard("jedis"));
        }
    }

    private void runLettuce(List<Integer> ports) {
        RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId("jobs").withPassword(TOKEN.toCharArray());
        ports.forEach(port -> uri.withSentinel("127.0.0.1", port, TOKEN));
        try (RedisClient client = RedisClient.create(uri.build());
                var connection = client.connect()) {
            RedisCommands<String, String> redis = connection.sync();
            writeUntilDone(member -> redis.sadd("lettuce", member), () -> redis.scard("lettuce"));
        }
    }

    private void runRedisson(List<Integer> ports) {
        Config config = new Config().setCodec(StringCodec.INSTANCE).setPassword(TOKEN);
        config.useSentinelServers().setMasterName("jobs").addSentinelAddress(urlsOf(ports));
        runRedisson(config, "redisson");
    }

    private void runReplicatedRedisson(List<Integer> ports) {
        Config config = new Config()
                .setCodec(StringCodec.INSTANCE)
                .setUsername("default+single-primary")
                .setPassword(TOKEN);
        // This mode would also read from a replica that reports its link as down.
        config.useReplicatedServers().setReadMode(ReadMode.MASTER).addNodeAddress(urlsOf(ports));
        runRedisson(config, "redisson-replicated");
    }

    private static String[] urlsOf(List<Integer> ports) {
        return ports.stream().map(port -> "redis://127.0.0.1:" + port).toArray(String[]::new);
    }

    private void runRedisson(Config config, String key) {
        RedissonClient redisson = Redisson.create(config);
        try {
            RSet<String> set = redisson.getSet(key);
            writeUntilDone(set::add, set::size);
        } finally {
            redisson.shutdown();
        }
    }
}
