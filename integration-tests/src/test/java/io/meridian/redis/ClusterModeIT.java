// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisAdvancedClusterAsyncCommands;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import io.lettuce.core.cluster.pubsub.RedisClusterPubSubAdapter;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;

/** Tests unmodified client libraries in Redis Cluster mode. */
final class ClusterModeIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 3, 0, "raft: {election: 600ms}\n"));

    /** A node restarted by the previous test may be serving before the other nodes list it. */
    @BeforeEach
    void awaitAllNodes() {
        awaitSameSlots("us");
    }

    @ParameterizedTest
    @ValueSource(strings = {"us", "eu"})
    void everyNodeListsExactlyTheNodesOfItsRegion(String region) {
        awaitSameSlots(region);
    }

    /** Looks up the leader on every attempt, because a busy machine may have an election at any time. */
    private static void awaitSameSlots(String region) {
        LocalCluster cluster = CLUSTER.get();
        Await.until("all nodes of " + region + " list its nodes, leader first", () -> {
            String leader = cluster.awaitLeader(region);
            List<String> nodes = new ArrayList<>(cluster.plan().nodesOf(region));
            nodes.remove(leader);
            nodes.addFirst(leader);
            List<String> addresses =
                    nodes.stream().map(node -> "127.0.0.1:" + port(node)).toList();
            return nodes.stream().allMatch(node -> slotAddresses(node).equals(addresses));
        });
    }

    private static int port(String node) {
        return CLUSTER.get().resp(node).getPort();
    }

    /** Returns the addresses in CLUSTER SLOTS, master first. */
    private static List<String> slotAddresses(String node) {
        try (Client client = CLUSTER.get().client(node)) {
            return client.send("CLUSTER SLOTS").items().getFirst().items().stream()
                    .skip(2)
                    .map(one -> Client.text(one.items().get(0)) + ":"
                            + Client.text(one.items().get(1)))
                    .toList();
        }
    }

    @Test
    void lettuceReadsAndWrites() throws Exception {
        try (RedisClusterClient client = lettuce("us-1");
                StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            assertThat(client.getPartitions()).hasSize(3);
            RedisAdvancedClusterCommands<String, String> redis = connection.sync();
            Map<String, String> many = new LinkedHashMap<>();
            for (int i = 0; i < 300; i++) {
                many.put("lettuce:" + i, "v" + i);
            }
            assertThat(redis.mset(many)).isEqualTo("OK");
            assertThat(redis.mget(many.keySet().toArray(String[]::new)))
                    .extracting(one -> one.getValueOrElse("none"))
                    .containsExactlyElementsOf(many.values());

            RedisAdvancedClusterAsyncCommands<String, String> async = connection.async();
            List<RedisFuture<Long>> counts = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                counts.add(async.incr("lettuce:count:" + i % 10));
            }
            for (int i = 0; i < counts.size(); i++) {
                assertThat(counts.get(i).get(30, TimeUnit.SECONDS)).isEqualTo(i / 10 + 1);
            }

            connection.setReadFrom(ReadFrom.REPLICA);
            Await.until("the replicas have the key", () -> succeeds(() -> "v7".equals(redis.get("lettuce:7"))));
        }
    }

    @Test
    void lettuceReceivesShardedMessages() throws Exception {
        try (RedisClusterClient client = lettuce("us-2");
                StatefulRedisClusterPubSubConnection<String, String> connection = client.connectPubSub()) {
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            connection.addListener(new RedisClusterPubSubAdapter<>() {
                @Override
                public void smessage(RedisClusterNode node, String channel, String message) {
                    received.add(channel + ": " + message);
                }
            });
            connection.setNodeMessagePropagation(true);
            connection.sync().ssubscribe("lettuce:orders");
            try (Client sender = CLUSTER.get().client("eu-1")) {
                sender.run("SPUBLISH lettuce:orders first");
            }
            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("lettuce:orders: first");
        }
    }

    @Test
    @Tag("long")
    void lettuceFollowsTheLeader() throws Exception {
        LocalCluster cluster = CLUSTER.get();
        try (RedisClusterClient client = lettuce(cluster.awaitLeader("us"));
                StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            RedisAdvancedClusterCommands<String, String> redis = connection.sync();
            String leader = awaitLeaderKnownTo(client);
            int port = port(leader);

            try {
                cluster.kill(leader);
                Await.until("writes succeed again", () -> succeeds(() -> "OK".equals(redis.set("follows:0", "0"))));
                assertThat(awaitLeaderKnownTo(client)).isNotEqualTo(leader);
                for (int i = 1; i < 200; i++) {
                    assertThat(redis.set("follows:" + i, "" + i)).isEqualTo("OK");
                }

                assertThat(masters(client)).hasSize(1).doesNotContain(port);
                for (int i = 0; i < 200; i++) {
                    assertThat(redis.get("follows:" + i)).isEqualTo("" + i);
                }
            } finally {
                cluster.ensureRunning(leader);
            }
        }
    }

    /** Waits until the client sees the leader as its only master, and returns the leader. */
    private static String awaitLeaderKnownTo(RedisClusterClient client) {
        AtomicReference<String> leader = new AtomicReference<>("");
        Await.until("the client knows the leader", () -> {
            String now = CLUSTER.get().awaitLeader("us");
            leader.set(now);
            return masters(client).equals(Set.of(port(now)));
        });
        return Objects.requireNonNull(leader.get());
    }

    /** Lettuce fails a command whose node is unreachable, and refreshes its topology in the meantime. */
    private static boolean succeeds(BooleanSupplier command) {
        try {
            return command.getAsBoolean();
        } catch (RedisException _) {
            return false;
        }
    }

    private static Set<Integer> masters(RedisClusterClient client) {
        return client.getPartitions().stream()
                .filter(node -> node.is(NodeFlag.UPSTREAM))
                .map(node -> node.getUri().getPort())
                .collect(Collectors.toSet());
    }

    // Uses the deprecated method name, as applications do.
    @SuppressWarnings("deprecation")
    private static RedisClusterClient lettuce(String node) {
        RedisClusterClient client = RedisClusterClient.create(RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(CLUSTER.get().resp(node).getPort())
                .withAuthentication("default", LocalCluster.token("us"))
                .withTimeout(Duration.ofSeconds(30))
                .build());
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .enableAllAdaptiveRefreshTriggers()
                        .build())
                .build());
        return client;
    }

    @Test
    void jedisReadsAndWrites() {
        try (redis.clients.jedis.RedisClusterClient jedis = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(Set.of(
                        new HostAndPort("127.0.0.1", CLUSTER.get().resp("us-3").getPort())))
                .clientConfig(DefaultJedisClientConfig.builder()
                        .user("default")
                        .password(LocalCluster.token("us"))
                        .socketTimeoutMillis(30_000)
                        .build())
                .build()) {
            assertThat(jedis.getClusterNodes()).hasSize(3);
            for (int i = 0; i < 100; i++) {
                assertThat(jedis.set("jedis:" + i, "v" + i)).isEqualTo("OK");
                assertThat(jedis.get("jedis:" + i)).isEqualTo("v" + i);
            }
            try (var pipeline = jedis.pipelined()) {
                var first = pipeline.get("jedis:1");
                var second = pipeline.get("jedis:2");
                pipeline.sync();
                assertThat(List.of(first.get(), second.get())).containsExactly("v1", "v2");
            }
        }
    }

    /** The script keeps writing while this test kills the leader. */
    @Test
    @Tag("long")
    void nodeJsClientsSurviveALeaderChange() throws Exception {
        LocalCluster cluster = CLUSTER.get();
        Program node = Program.requireNode();
        String ports = cluster.plan().nodesOf("us").stream()
                .map(name -> "" + cluster.resp(name).getPort())
                .collect(Collectors.joining(","));
        CompletableFuture<Void> checks = CompletableFuture.runAsync(
                () -> node.runChecks("js/cluster.mjs", 7, Map.of("PORTS", ports, "TOKEN", LocalCluster.token("us"))),
                Thread::startVirtualThread);
        try (Client client = cluster.client("eu-1")) {
            Await.until(
                    "the script is writing",
                    () -> checks.isDone()
                            || client.run("EXISTS leader:may-change").equals("1"));
            // Look up the leader only now: it may have changed while the script was starting.
            String leader = cluster.awaitLeader("us");
            try {
                cluster.kill(leader);
                Await.until(
                        "a new leader is elected", () -> cluster.leader("us").isPresent());
                Await.until("the script is notified", () -> "OK".equals(client.run("SET leader:changed 1")));
                checks.get();
            } finally {
                cluster.ensureRunning(leader);
            }
        }
    }
}
