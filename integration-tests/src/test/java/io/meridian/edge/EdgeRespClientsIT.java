// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Transaction;

/** Real Redis clients at an edge. */
@Tag("long")
class EdgeRespClientsIT {
    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    private final EdgeFixture edge =
            EdgeFixture.start(Map.of("timeouts.origin", "30s"), CLUSTER.get().resp("us-1"));
    private final String url = "redis://default:" + LocalCluster.token("us") + "@127.0.0.1:"
            + edge.resp().getPort();

    @AfterEach
    void stop() {
        edge.close();
    }

    private void awaitHit(Runnable read) {
        long before = edge.total(EdgeEvent.HIT);
        Await.until("a read is a hit", () -> {
            read.run();
            return edge.total(EdgeEvent.HIT) > before;
        });
    }

    @Test
    void jedisRunsTransactionsAndReturnsToTheCacheAfterASubscription() {
        try (Jedis jedis = new Jedis(URI.create(url));
                Jedis other = new Jedis(URI.create(url))) {
            jedis.watch("stock");
            other.set("stock", "5");
            Transaction outdated = jedis.multi();
            outdated.decr("stock");
            assertThat(outdated.exec()).isNull();
            Transaction current = jedis.multi();
            current.decr("stock");
            current.get("stock");
            assertThat(current.exec()).containsExactly(4L, "4");

            List<String> messages = new ArrayList<>();
            jedis.subscribe(
                    new JedisPubSub() {
                        @Override
                        public void onSubscribe(String channel, int count) {
                            other.publish(channel, "hello");
                        }

                        @Override
                        public void onMessage(String channel, String message) {
                            messages.add(message);
                            unsubscribe();
                        }
                    },
                    "news");

            assertThat(messages).containsExactly("hello");
            awaitHit(() -> assertThat(jedis.get("stock")).isEqualTo("4"));
        }
    }

    @Test
    void ioredisConnectsDuringAnOutage() {
        Program node = Program.requireNode();
        try (Jedis jedis = new Jedis(URI.create(url))) {
            jedis.set("city", "Lima");
            awaitHit(() -> assertThat(jedis.get("city")).isEqualTo("Lima"));
        }
        edge.link(0).refuse();
        edge.awaitOutage();

        node.runChecks("js/edge-outage.mjs", 1, Map.of("REDIS_URL", url));
    }

    @Test
    void lettuceBlocksSubscribesAndMultiplexes() throws Exception {
        try (RedisClient client = RedisClient.create(url);
                var shared = client.connect();
                var worker = client.connect();
                var subscriber = client.connectPubSub()) {
            var popped = worker.async().blpop(0, "jobs");
            shared.sync().rpush("jobs", "first");
            assertThat(popped.get(1, TimeUnit.MINUTES).getValue()).isEqualTo("first");

            List<String> messages = new CopyOnWriteArrayList<>();
            subscriber.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String pattern, String channel, String message) {
                    messages.add(message);
                }
            });
            subscriber.sync().psubscribe("news.*", "sport.*");
            subscriber.sync().publish("sport.today", "goal");
            Await.until("the message arrives", () -> messages.equals(List.of("goal")));

            List<RedisFuture<String>> reads = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                if (i % 100 == 0) {
                    var _ = shared.async().incr("counter");
                }
                reads.add(shared.async().get("counter"));
            }
            for (int i = 0; i < reads.size(); i++) {
                assertThat(reads.get(i).get(1, TimeUnit.MINUTES)).isEqualTo(Integer.toString(i / 100 + 1));
            }

            shared.sync().hset("user", Map.of("name", "Ana"));
            awaitHit(() -> assertThat(shared.sync().hgetall("user")).isEqualTo(Map.of("name", "Ana")));
        }
    }

    @Test
    void aClusterClientStaysAtTheEdge() {
        try (RedisClusterClient client = RedisClusterClient.create(url);
                var connection = client.connect()) {
            connection.sync().set("sharded", "no");

            assertThat(client.getPartitions())
                    .extracting(node -> node.getUri().getPort())
                    .containsExactly(edge.resp().getPort());
            awaitHit(() -> assertThat(connection.sync().get("sharded")).isEqualTo("no"));
        }
    }

    @Test
    void redisCliRunsCommandsAndMassInsertions() {
        Program cli = Program.require("redis-cli", "apt install redis-tools");

        assertThat(cli.run(Map.of(), "INCR inserted\r\n".repeat(20_000), "--no-auth-warning", "-u", url, "--pipe")
                        .output())
                .contains("errors: 0, replies: 20000");
        assertThat(cli.run(Map.of(), "GET inserted\nMERIDIAN LAST\n", "--no-auth-warning", "-u", url)
                        .output())
                .startsWith("20000\n")
                .contains("\ncache\n", "\nage-ms\n");
    }
}
