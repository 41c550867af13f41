// SPDX-License-Identifier: Apache-2.0
package io.meridian.tenancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.proto.DatabaseRecord;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the client of a created database can see and change of a node that it shares with others. */
class CreatedDatabaseIT {
    private static final String NODE = "us-1";
    private static final AtomicInteger LABELS = new AtomicInteger();

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1));

    private record Tenant(Tenants.Tenant created) {
        static Tenant create() {
            return new Tenant(tenants().create(NODE, "tenant-" + LABELS.incrementAndGet()));
        }

        void update(Consumer<DatabaseRecord.Builder> change) {
            tenants().on(NODE).update(created.uuid(), record -> {
                DatabaseRecord.Builder changed = record.toBuilder();
                change.accept(changed);
                return changed.build();
            });
        }

        void delete() {
            tenants().on(NODE).delete(created.uuid());
        }

        String name() {
            return created.name();
        }

        Client client() {
            return Client.open(name(), CLUSTER.get().resp(NODE), 2, "default", created.token());
        }
    }

    private static Tenants tenants() {
        return new Tenants(CLUSTER.get());
    }

    private static String field(Client client, String name) {
        return client.run("INFO")
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .findFirst()
                .orElseThrow()
                .substring(name.length() + 1);
    }

    @Test
    void reportsCoverOnlyTheOwnDatabase() {
        try (Client neighbour = CLUSTER.get().client(NODE);
                Client own = Tenant.create().client()) {
            neighbour.run("SETRANGE big 1000000 x");
            neighbour.run("EVAL return(redis.error_reply('NEIGHBOUR')) 0");
            own.run("SET k v");

            assertThat(Long.parseLong(field(own, "used_memory"))).isBetween(1L, 100_000L);
            assertThat(field(own, "connected_clients")).isEqualTo("1");
            assertThat(Long.parseLong(field(own, "total_commands_processed"))).isBetween(1L, 9L);
            own.run("EVAL 'for i = 1, 50 do redis.call(ARGV[1], KEYS[1]) end' 1 k GET");
            assertThat(Long.parseLong(field(own, "total_commands_processed"))).isBetween(51L, 61L);
            assertThat(own.run("INFO everything"))
                    .contains("redis_version:", "loading:0", "role:master", "db0:keys=1")
                    .doesNotContain(
                            "errorstat_",
                            "cmdstat_",
                            "used_cpu",
                            "process_id",
                            "used_memory_rss",
                            "allocator_allocated");
            assertThat(Long.parseLong(own.field("MEMORY STATS", "total.allocated")))
                    .isLessThan(100_000);
            assertThat(own.run("MEMORY MALLOC-STATS")).doesNotContain("committed");
            assertThat(own.run("LATENCY HISTOGRAM")).doesNotContain("setrange");
            assertThat(own.run("CLIENT LIST").lines()).hasSize(1);

            assertThat(own.run("CONFIG RESETSTAT")).isEqualTo("OK");
            assertThat(neighbour.run("INFO errorstats")).contains("errorstat_");
        }
    }

    @Test
    void loginsReportsAndMetricsLeaveADatabaseAsleep() {
        Tenant tenant = Tenant.create();
        int id = tenant.created().id();
        try (Client own = tenant.client()) {
            own.run("SETRANGE k 100000 x");
        }
        Await.until(
                "the database sleeps",
                () -> CLUSTER.get().replica(NODE, "us").sleep().sleep(id).isEmpty());

        try (Client own = tenant.client();
                Operator operator = new Operator(CLUSTER.get())) {
            assertThat(own.run("AUTH " + tenant.name() + "/default wrong")).contains("WRONGPASS");
            assertThat(own.run("INFO everything")).contains("db0:keys=1");
            assertThat(own.field("MEMORY STATS", "keys.count")).isEqualTo("1");
            assertThat(operator.read(NODE, "metrics")).contains("meridian_database_memory_bytes");
            CLUSTER.get().node(NODE).router().reportUsage();
        }

        assertThat(CLUSTER.get().node(NODE).store().isAsleep(id)).isTrue();
    }

    @Test
    void nodeWideSettingsAreRefused() {
        try (Client own = Tenant.create().client()) {
            for (String line : List.of(
                    "CONFIG SET maxmemory 2mb",
                    "CONFIG SET maxmemory-policy allkeys-lru",
                    "CONFIG SET maxclients 1",
                    "CONFIG SET slowlog-max-len 0",
                    "CONFIG SET slowlog-log-slower-than 0",
                    "CONFIG SET latency-monitor-threshold 1",
                    "HOTKEYS START METRICS 1 CPU")) {
                assertThat(own.run(line)).as(line).contains("ERR");
            }
            assertThat(own.run("CONFIG SET notify-keyspace-events KEA")).isEqualTo("OK");
        }
    }

    @Test
    void slowLogSettingsOfAConfiguredDatabaseLeaveCreatedOnesAlone() {
        try (Client own = Tenant.create().client();
                Client configured = CLUSTER.get().client(NODE)) {
            assertThat(configured.run("CONFIG SET maxclients 1")).contains("ERR");
            assertThat(configured.run("CONFIG SET slowlog-max-len 0")).isEqualTo("OK");
            try {
                assertThat(own.field("CONFIG GET slowlog-max-len", "slowlog-max-len"))
                        .isEqualTo("128");
                Await.until("the script is logged", () -> {
                    own.run("EVAL \"while true do end\" 0");
                    return own.number("SLOWLOG LEN") > 0;
                });
            } finally {
                configured.run("CONFIG SET slowlog-max-len 128");
            }
        }
    }

    @Test
    void memoryLimitOfTheOnlyConfiguredDatabaseLeavesCreatedOnesAlone() {
        try (Client own = Tenant.create().client();
                Client configured = CLUSTER.get().client(NODE)) {
            assertThat(configured.run("CONFIG SET maxmemory 1mb")).isEqualTo("OK");
            try {
                configured.run("SETRANGE big 1100000 x");
                assertThat(configured.run("SETRANGE more 1100000 x")).contains("OOM");
                assertThat(own.run("SETRANGE big 2000000 x")).isEqualTo("2000001");
                assertThat(own.run("SET k v")).isEqualTo("OK");
            } finally {
                configured.run("CONFIG SET maxmemory 0");
            }
        }
    }

    @Test
    void memoryLimitAndPolicyApplyToOpenConnections() {
        Tenant tenant = Tenant.create();
        List<String> writes = IntStream.range(0, 30)
                .mapToObj(i -> "SETRANGE k" + i + " 100000 x")
                .toList();
        try (Client own = tenant.client()) {
            tenant.update(record -> record.getLimitsBuilder().setMemoryBytes(1 << 20));
            assertThat(own.field("CONFIG GET maxmemory", "maxmemory")).isEqualTo("1048576");
            assertThat(writes.stream().map(own::run).toList().getLast()).contains("OOM");

            tenant.update(record ->
                    record.setEvictionPolicy("allkeys-lru").getLimitsBuilder().setMemoryBytes(1 << 20));
            assertThat(field(own, "maxmemory_policy")).isEqualTo("allkeys-lru");
            assertThat(writes.stream().map(own::run).toList().getLast()).isEqualTo("100001");
            assertThat(own.number("DBSIZE")).isLessThan(15);
        }
    }

    @Test
    void deletionEndsRespAndKeepAliveConnections() {
        Tenant tenant = Tenant.create();
        try (Client resp = tenant.client();
                Rest rest =
                        Rest.open(CLUSTER.get().restUrl(NODE), tenant.created().token())) {
            assertThat(rest.send("[\"SET\",\"k\",\"v\"]").status()).isEqualTo(200);
            assertThat(resp.run("GET k")).isEqualTo("v");

            tenant.delete();

            assertThatThrownBy(() -> resp.run("GET k")).isInstanceOf(RuntimeException.class);
            try (Rest again =
                    Rest.open(CLUSTER.get().restUrl(NODE), tenant.created().token())) {
                assertThat(again.send("[\"GET\",\"k\"]").status()).isEqualTo(401);
            }
        }
    }

    @Test
    @Tag("long")
    void metricsHaveTheBusiestDatabasesAndASumOfTheRest() {
        List<Tenant> tenants =
                IntStream.range(0, 105).mapToObj(_ -> Tenant.create()).toList();
        for (Tenant tenant : tenants) {
            try (Client client = tenant.client()) {
                client.pipeline(IntStream.range(0, tenant.equals(tenants.getLast()) ? 500 : 50)
                        .mapToObj(_ -> "GET k")
                        .toList());
            }
        }
        try (Operator operator = new Operator(CLUSTER.get())) {
            List<String> reads = operator.read(NODE, "metrics")
                    .lines()
                    .filter(line -> line.startsWith("meridian_database_commands_total") && line.contains("\"read\""))
                    .toList();

            assertThat(reads)
                    .hasSize(102)
                    .anyMatch(line -> line.contains("\"default\""))
                    .anyMatch(line -> line.contains(tenants.getLast().name()) && line.endsWith(" 500.0"));
            String others = reads.stream()
                    .filter(line -> line.contains("\"_other\""))
                    .findAny()
                    .orElseThrow();
            assertThat(Double.parseDouble(others.split(" ", 2)[1])).isBetween(250.0, 310.0);
        }
    }
}
