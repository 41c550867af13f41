// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.csc.Cache;
import redis.clients.jedis.csc.CacheConfig;

/** Tests client-side caching with unmodified libraries, in the home region and in a remote one. */
final class ClientCachesIT {
    private static final int CHANGES = 50;

    @RegisterExtension
    private static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "").withRoundTripMillis(10));

    /**
     * Drops a value that was invalidated while it was being read.
     *
     * <p>Lettuce evicts on its own thread and stores on the caller's. With a plain map, a stale value may be stored
     * after its eviction and stay forever, also against Redis (Lettuce issue 3481).
     */
    @SuppressWarnings("deprecation")
    private static final class GuardedCache implements CacheAccessor<String, String> {
        private final Map<String, String> cached;
        private final Set<String> beingRead = new HashSet<>();

        GuardedCache(Map<String, String> cached) {
            this.cached = cached;
        }

        @Override
        public synchronized @Nullable String get(String key) {
            String value = cached.get(key);
            if (value == null) {
                beingRead.add(key);
            }
            return value;
        }

        @Override
        public synchronized void put(String key, String value) {
            if (beingRead.remove(key)) {
                cached.put(key, value);
            }
        }

        @Override
        public synchronized void evict(String key) {
            beingRead.remove(key);
            cached.remove(key);
        }
    }

    // Lettuce has deprecated this API, but its replacement is not released yet, so applications still use it.
    @SuppressWarnings("deprecation")
    @ParameterizedTest
    @CsvSource({"us-1,false", "eu-1,false", "us-1,true", "eu-1,true"})
    @Tag("long")
    void lettuceCacheFollowsItsNode(String node, boolean isBroadcast) {
        Map<String, String> cached = new ConcurrentHashMap<>();
        TrackingArgs tracking = TrackingArgs.Builder.enabled();
        io.lettuce.core.RedisClient client = io.lettuce.core.RedisClient.create(RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(CLUSTER.get().resp(node).getPort())
                .withAuthentication("default", LocalCluster.token("us"))
                .withTimeout(Duration.ofSeconds(30))
                .build());
        try (StatefulRedisConnection<String, String> connection = client.connect();
                Client writer = CLUSTER.get().client("us-1")) {
            CacheFrontend<String, String> cache = ClientSideCaching.enable(
                    new GuardedCache(cached),
                    connection,
                    isBroadcast ? tracking.bcast().prefixes("user:", "order:").noloop() : tracking);
            for (int i = 0; i < CHANGES; i++) {
                String value = node + isBroadcast + i;
                writer.run("SET user:7 " + value);
                Await.until(
                        "the cache has " + value,
                        () -> value.equals(cache.get("user:7")) && cached.containsKey("user:7"));
            }

            writer.run("DEL user:7");
            Await.until("the cache entry is invalidated", cached::isEmpty);
        } finally {
            client.shutdown(0, 10, TimeUnit.SECONDS);
        }
    }

    /**
     * The client's write returns through the leader's log. Each node uses its own keys, since others' writes may lag.
     */
    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    void noloopSuppressesInvalidationsForOwnWrites(String node) {
        try (Client client = Client.open(node, CLUSTER.get().resp(node), 3, "default", LocalCluster.token("us"));
                Client writer = CLUSTER.get().client("us-1")) {
            assertThat(client.run("CLIENT TRACKING ON BCAST PREFIX " + node + " NOLOOP"))
                    .isEqualTo("OK");
            assertThat(client.run("SET " + node + ":a 1")).isEqualTo("OK");
            assertThat(client.run("MSET " + node + ":b 1 " + node + ":c 1")).isEqualTo("OK");

            writer.run("SET " + node + ":d 1");

            assertThat(Client.text(client.connection().receive())).isEqualTo("[invalidate, [" + node + ":d]]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    void jedisCacheFollowsItsNode(String node) {
        try (RedisClient client = RedisClient.builder()
                        .hostAndPort(new HostAndPort(
                                "127.0.0.1", CLUSTER.get().resp(node).getPort()))
                        .clientConfig(DefaultJedisClientConfig.builder()
                                .protocol(RedisProtocol.RESP3)
                                .user("default")
                                .password(LocalCluster.token("us"))
                                .socketTimeoutMillis(30_000)
                                .build())
                        .cacheConfig(CacheConfig.builder().maxSize(1000).build())
                        .build();
                Client writer = CLUSTER.get().client("us-1")) {
            Cache cache = client.getCache();
            for (int i = 0; i < CHANGES; i++) {
                String value = node + i;
                writer.run("SET item " + value);
                Await.until("the cache has " + value, () -> value.equals(client.get("item")));
                assertThat(client.get("item")).isEqualTo(value);
            }
            assertThat(cache.getStats().getHitCount()).isGreaterThanOrEqualTo(CHANGES);

            writer.run("FLUSHALL");
            Await.until("the cache entry is invalidated", () -> client.get("item") == null);
        }
    }
}
