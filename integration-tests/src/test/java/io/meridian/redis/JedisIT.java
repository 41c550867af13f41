// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.GeoCoordinate;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.Response;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.args.GeoUnit;
import redis.clients.jedis.exceptions.JedisAccessControlException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ScanResult;
import redis.clients.jedis.resps.Tuple;

/** Tests Jedis against a single node. */
final class JedisIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    @ParameterizedTest
    @EnumSource(
            value = RedisProtocol.class,
            names = {"RESP2", "RESP3"})
    void commonCommands(RedisProtocol protocol) {
        try (Jedis jedis = connect(protocol, "default")) {
            jedis.flushAll();

            assertThat(jedis.set("s", "v", SetParams.setParams().nx().ex(100))).isEqualTo("OK");
            assertThat(jedis.set("s", "w", SetParams.setParams().nx())).isNull();
            assertThat(jedis.ttl("s")).isBetween(90L, 100L);
            assertThat(jedis.incrBy("n", 7)).isEqualTo(7);
            assertThat(jedis.incrByFloat("f", 0.25)).isEqualTo(0.25);
            assertThat(jedis.mget("s", "none")).containsExactly("v", null);
            assertThat(jedis.hset("h", Map.of("a", "1", "b", "2"))).isEqualTo(2);
            assertThat(jedis.hgetAll("h")).isEqualTo(Map.of("a", "1", "b", "2"));
            assertThat(jedis.rpush("l", "a", "b", "c")).isEqualTo(3);
            assertThat(jedis.lrange("l", 0, -1)).containsExactly("a", "b", "c");
            assertThat(jedis.lpop("l", 2)).containsExactly("a", "b");
            assertThat(jedis.keys("?")).containsExactlyInAnyOrder("s", "n", "f", "h", "l");
            assertThatThrownBy(() -> jedis.lpush("s", "x"))
                    .isInstanceOf(JedisDataException.class)
                    .hasMessageStartingWith("WRONGTYPE");
            assertThat(jedis.clientInfo()).contains("lib-name=jedis", " db=7 ");
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = RedisProtocol.class,
            names = {"RESP2", "RESP3"})
    void everyType(RedisProtocol protocol) {
        try (Jedis jedis = connect(protocol, "default")) {
            jedis.flushAll();

            assertThat(jedis.sadd("set", "a", "b")).isEqualTo(2);
            assertThat(jedis.smembers("set")).containsExactlyInAnyOrder("a", "b");
            assertThat(jedis.zadd("board", Map.of("ada", 3.0, "bob", 1.5))).isEqualTo(2);
            assertThat(jedis.zrangeWithScores("board", 0, -1))
                    .containsExactly(new Tuple("bob", 1.5), new Tuple("ada", 3.0));
            StreamEntryID id = jedis.xadd("log", StreamEntryID.NEW_ENTRY, Map.of("what", "begun"));
            assertThat(jedis.xrange("log", "-", "+"))
                    .singleElement()
                    .matches(entry -> entry.getID().equals(id));
            assertThat(jedis.geoadd("places", 13.361389, 38.115556, "Palermo")).isEqualTo(1);
            assertThat(jedis.geosearch("places", new GeoCoordinate(15, 37), 200, GeoUnit.KM))
                    .singleElement()
                    .matches(place -> place.getMemberByString().equals("Palermo"));
            assertThat(jedis.setbit("bits", 7, true)).isFalse();
            assertThat(jedis.bitcount("bits")).isEqualTo(1);
            assertThat(jedis.pfadd("visitors", "a", "b")).isEqualTo(1);
            assertThat(jedis.pfcount("visitors")).isEqualTo(2);
            assertThat(jedis.hset("session", "user", "ada")).isEqualTo(1);
            assertThat(jedis.hexpire("session", 100, "user")).containsExactly(1L);
            assertThat(jedis.httl("session", "user").getFirst()).isBetween(90L, 100L);
            assertThat(jedis.restore("copy", 0, jedis.dump("session"))).isEqualTo("OK");
            assertThat(jedis.hgetAll("copy")).isEqualTo(Map.of("user", "ada"));
        }
    }

    @Test
    void keysExpire() {
        try (Jedis jedis = connect(RedisProtocol.RESP3, "default")) {
            jedis.set("short", "v", SetParams.setParams().px(20));

            Await.until("the key has expired", () -> !jedis.exists("short"));

            assertThat(jedis.get("short")).isNull();
            assertThat(jedis.pttl("short")).isEqualTo(-2);
        }
    }

    @Test
    void pipelinesSeeTheirOwnWrites() {
        try (Jedis jedis = connect(RedisProtocol.RESP3, "default")) {
            Pipeline pipeline = jedis.pipelined();
            List<Response<String>> seen = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                var _ = pipeline.set("p" + i % 10, "" + i);
                seen.add(pipeline.get("p" + i % 10));
            }
            pipeline.sync();

            for (int i = 0; i < 1_000; i++) {
                assertThat(seen.get(i).get()).isEqualTo("" + i);
            }
        }
    }

    /** Jedis writes a whole pipeline before it reads the first reply. */
    @ParameterizedTest
    @EnumSource(
            value = RedisProtocol.class,
            names = {"RESP2", "RESP3"})
    @Tag("long")
    void pipelinesLongerThanAnyBuffer(RedisProtocol protocol) {
        int count = 400_000;
        String large = "l".repeat(9_000_000);
        try (Jedis jedis = connect(protocol, "default")) {
            jedis.set("v", "v".repeat(100));
            Pipeline small = jedis.pipelined();
            for (int i = 0; i < count; i++) {
                var _ = small.get("v");
            }
            assertThat(small.syncAndReturnAll()).hasSize(count).containsOnly("v".repeat(100));

            jedis.set("large", large);
            Pipeline pipeline = jedis.pipelined();
            Response<String> read = pipeline.get("large");
            Response<String> written = pipeline.set("other", large);
            pipeline.sync();
            assertThat(read.get().equals(large)).isTrue();
            assertThat(written.get()).isEqualTo("OK");
            jedis.del("large", "other");
        }
    }

    @Test
    void transactionsAndWatches() {
        try (Jedis jedis = connect(RedisProtocol.RESP3, "default");
                Jedis other = connect(RedisProtocol.RESP2, "default+linearizable")) {
            jedis.flushAll();
            AbstractTransaction first = jedis.multi();
            var _ = first.set("t", "1");
            Response<Long> two = first.incr("t");
            assertThat(first.exec()).containsExactly("OK", 2L);
            assertThat(two.get()).isEqualTo(2);

            jedis.watch("t");
            other.set("t", "theirs");
            AbstractTransaction second = jedis.multi();
            var _ = second.set("t", "ours");
            assertThat(second.exec()).isNull();
            assertThat(jedis.get("t")).isEqualTo("theirs");
        }
    }

    @Test
    void concurrentIncrementsThroughAPoolAreExact() throws Exception {
        try (RedisClient client = RedisClient.create(uri());
                ExecutorService threads = Executors.newFixedThreadPool(8)) {
            client.set("count", "0");
            List<Future<?>> done = new ArrayList<>();
            for (int thread = 0; thread < 8; thread++) {
                done.add(threads.submit(() -> {
                    for (int i = 0; i < 250; i++) {
                        client.incr("count");
                    }
                }));
            }
            for (Future<?> each : done) {
                each.get();
            }

            assertThat(client.get("count")).isEqualTo("2000");
        }
    }

    @Test
    void scanFindsEveryStableKey() {
        try (Jedis jedis = connect(RedisProtocol.RESP2, "default")) {
            jedis.flushAll();
            for (int i = 0; i < 500; i++) {
                jedis.set("stays:" + i, "v");
            }
            Set<String> seen = new HashSet<>();
            String cursor = ScanParams.SCAN_POINTER_START;
            int round = 0;
            do {
                // Add and delete other keys during the scan.
                jedis.set("comes:" + round, "v");
                jedis.del("comes:" + (round - 3));
                round++;
                ScanResult<String> found =
                        jedis.scan(cursor, new ScanParams().match("stays:*").count(20));
                seen.addAll(found.getResult());
                cursor = found.getCursor();
            } while (!cursor.equals(ScanParams.SCAN_POINTER_START));

            assertThat(seen).hasSize(500);
        }
    }

    @Test
    void wrongCredentialsAreRefused() {
        assertThatThrownBy(() -> new Jedis(
                                address(),
                                DefaultJedisClientConfig.builder()
                                        .user("default")
                                        .password("wrong")
                                        .build())
                        .ping())
                .isInstanceOf(JedisAccessControlException.class);
    }

    private static HostAndPort address() {
        return new HostAndPort("127.0.0.1", CLUSTER.get().resp("us-1").getPort());
    }

    private static URI uri() {
        return URI.create("redis://default:" + LocalCluster.token("us") + "@" + address() + "/7");
    }

    private static Jedis connect(RedisProtocol protocol, String user) {
        return new Jedis(
                address(),
                DefaultJedisClientConfig.builder()
                        .protocol(protocol)
                        .user(user)
                        .password(LocalCluster.token("us"))
                        .database(7)
                        // On a busy machine a node may stall for longer than the default two seconds.
                        .socketTimeoutMillis(30_000)
                        .build());
    }
}
