// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.Consumer;
import io.lettuce.core.GeoArgs;
import io.lettuce.core.GeoSearch;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.XReadArgs.StreamOffset;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.sync.RedisCommands;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Lettuce against a single node, over one connection that pipelines its commands. */
final class LettuceIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    private RedisClient client;
    private StatefulRedisConnection<String, String> connection;

    @BeforeEach
    void connect() {
        client = RedisClient.create(RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(CLUSTER.get().resp("us-1").getPort())
                .withAuthentication("default", LocalCluster.token("us"))
                .withDatabase(5)
                .withTimeout(Duration.ofSeconds(30))
                .build());
        connection = client.connect();
    }

    @AfterEach
    void close() {
        client.shutdown(0, 10, TimeUnit.SECONDS);
    }

    @Test
    void everyType() {
        RedisCommands<String, String> redis = connection.sync();
        redis.flushall();

        assertThat(redis.set("s", "v")).isEqualTo("OK");
        assertThat(redis.hset("h", Map.of("a", "1"))).isEqualTo(1);
        assertThat(redis.rpush("l", "a", "b")).isEqualTo(2);
        assertThat(redis.sadd("set", "a", "b")).isEqualTo(2);
        assertThat(redis.smembers("set")).containsExactlyInAnyOrder("a", "b");
        assertThat(redis.zadd("board", 1.5, "bob", 3.0, "ada")).isEqualTo(2);
        assertThat(redis.zrange("board", 0, -1)).containsExactly("bob", "ada");
        assertThat(redis.geoadd("places", 13.361389, 38.115556, "Palermo")).isEqualTo(1);
        assertThat(redis.geosearch(
                        "places", GeoSearch.fromCoordinates(15, 37), GeoSearch.byRadius(200, GeoArgs.Unit.km)))
                .containsExactly("Palermo");
        assertThat(redis.setbit("bits", 7, 1)).isZero();
        assertThat(redis.bitcount("bits")).isEqualTo(1);
        assertThat(redis.pfadd("visitors", "a", "b")).isEqualTo(1);
        assertThat(redis.pfcount("visitors")).isEqualTo(2);
        assertThat(redis.hexpire("h", 100, "a")).containsExactly(1L);
        assertThat(redis.httl("h", "a").getFirst()).isBetween(90L, 100L);
        assertThat(redis.restore("copy", 0, redis.dump("l"))).isEqualTo("OK");
        assertThat(redis.lrange("copy", 0, -1)).containsExactly("a", "b");
    }

    @Test
    @SuppressWarnings("unchecked") // Lettuce takes a generic array.
    void aStreamIsReadByAGroup() {
        RedisCommands<String, String> redis = connection.sync();
        redis.flushall();
        String id = redis.xadd("log", Map.of("what", "begun"));
        assertThat(redis.xgroupCreate(StreamOffset.from("log", "0"), "workers")).isEqualTo("OK");

        assertThat(redis.xreadgroup(Consumer.from("workers", "one"), StreamOffset.lastConsumed("log")))
                .singleElement()
                .matches(entry -> entry.getId().equals(id) && entry.getBody().equals(Map.of("what", "begun")));
        assertThat(redis.xack("log", "workers", id)).isEqualTo(1);
    }

    @Test
    void pipelinedCommandsAreAnsweredInSequence() throws Exception {
        RedisAsyncCommands<String, String> redis = connection.async();
        List<RedisFuture<Long>> counts = new ArrayList<>();
        var _ = redis.del("n");
        for (int i = 0; i < 10_000; i++) {
            counts.add(redis.incr("n"));
        }
        for (int i = 0; i < counts.size(); i++) {
            assertThat(counts.get(i).get(30, TimeUnit.SECONDS)).isEqualTo(i + 1);
        }
    }
}
