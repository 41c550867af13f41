// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.docs.Relation;
import io.meridian.bench.docs.Samples;
import io.meridian.bench.system.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Times the first command of sleeping databases on a single node, beside Redis loading the same data. */
final class WakeTrial {
    private static final double WAKE_MILLIS_MAX = 100;
    private static final int WARM_UP_ROUNDS = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> REDIS_OPTIONS =
            List.of("--appendonly", "no", "--rdbcompression", "no", "--enable-debug-command", "local");

    private final Setup setup;
    private final int mebibytes;
    private final Map<WakeData, Double> redisMillis = new EnumMap<>(WakeData.class);

    WakeTrial(Setup setup, int mebibytes) {
        this.setup = setup;
        this.mebibytes = mebibytes;
    }

    /** Measures the baseline; returns false if redis-server cannot be run. */
    boolean measureRedis() throws IOException, InterruptedException {
        RedisServer redis;
        try {
            redis = RedisServer.start(
                    "redis-server",
                    REDIS_OPTIONS,
                    "no",
                    setup.workspace().folder().resolve("redis"));
        } catch (IOException notInstalled) {
            return false;
        }
        try (redis;
                RespClient client = RespClient.open(redis.target(), TIMEOUT)) {
            for (WakeData data : WakeData.values()) {
                if (data.isKnownToRedis()) {
                    redisMillis.put(data, loadMillis(client, data));
                }
            }
        }
        return true;
    }

    private double loadMillis(RespClient redis, WakeData data) throws IOException {
        redis.run("FLUSHALL");
        data.write(redis, mebibytes * Setup.MIB);
        redis.run("SAVE");
        Samples millis = new Samples();
        for (int round = 0; round < setup.rounds(); round++) {
            // Otherwise the reload would include freeing the keys.
            redis.run("FLUSHDB");
            long started = System.nanoTime();
            redis.run("DEBUG", "RELOAD", "NOSAVE");
            millis.add(Samples.millisSince(started));
            requireFirstKey(redis);
        }
        return millis.median();
    }

    /** Adds a database for each kind of data, and leaves the node newly started with all databases asleep. */
    Map<WakeData, Tenant> prepare(TenantCluster cluster, List<WakeData> kinds)
            throws IOException, InterruptedException {
        Map<WakeData, Tenant> tenants = new EnumMap<>(WakeData.class);
        for (WakeData data : kinds) {
            Tenant tenant = cluster.api().create(cluster.node());
            try (RespClient client = tenant.connect(cluster.node())) {
                data.write(client, mebibytes * Setup.MIB);
            }
            tenants.put(data, tenant);
        }
        cluster.restartAsleep();
        return tenants;
    }

    List<Row> run(TenantCluster cluster, Map<WakeData, Tenant> tenants) throws IOException, InterruptedException {
        Map<WakeData, Double> first = new EnumMap<>(WakeData.class);
        for (Map.Entry<WakeData, Tenant> each : tenants.entrySet()) {
            if (!first.isEmpty()) {
                cluster.stop();
                cluster.launch();
            }
            first.put(each.getKey(), wakeMillis(cluster, each.getValue()));
        }
        Map<WakeData, Samples> warm = new EnumMap<>(WakeData.class);
        for (int round = -WARM_UP_ROUNDS; round < setup.rounds(); round++) {
            cluster.sleepAll();
            for (Map.Entry<WakeData, Tenant> each : tenants.entrySet()) {
                double millis = wakeMillis(cluster, each.getValue());
                if (round >= 0) {
                    warm.computeIfAbsent(each.getKey(), _ -> new Samples()).add(millis);
                }
            }
        }
        List<Row> rows = new ArrayList<>();
        warm.forEach((data, samples) -> {
            rows.add(row(cluster, data, "warm", samples.median()));
            rows.add(row(cluster, data, "first after a start", Objects.requireNonNull(first.get(data))));
        });
        return rows;
    }

    private static double wakeMillis(TenantCluster cluster, Tenant tenant) throws IOException {
        try (RespClient client = tenant.connect(cluster.node())) {
            long asleep = cluster.sleeping();
            long started = System.nanoTime();
            requireFirstKey(client);
            double millis = Samples.millisSince(started);
            if (cluster.sleeping() != asleep - 1) {
                throw new IOException("the timed command did not wake exactly one database");
            }
            return millis;
        }
    }

    private static void requireFirstKey(RespClient client) throws IOException {
        if (!client.call("EXISTS", WakeData.FIRST_KEY).equals(Optional.of("1"))) {
            throw new IOException("a key is missing after its database was loaded");
        }
    }

    private Row row(TenantCluster cluster, WakeData data, String when, double millis) {
        Row row = Row.of(
                "wake " + mebibytes + " MiB, " + data.title() + ", " + when,
                cluster.tenants().size(),
                millis,
                "ms");
        Double redis = redisMillis.get(data);
        row = redis == null ? row : row.beside("Redis", redis);
        return data.hasTarget() ? row.expect(Relation.BELOW, WAKE_MILLIS_MAX) : row;
    }
}
