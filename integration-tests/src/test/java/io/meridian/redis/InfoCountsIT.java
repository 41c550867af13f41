// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.testing.differential.RedisServer;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the values of INFO's counters, and the SAVE family of commands. */
final class InfoCountsIT {
    private static final int CONNECTIONS_MAX = 12;

    /** The default database has its home in us, and a second database in eu. */
    @RegisterExtension
    private static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "limits.connections: " + CONNECTIONS_MAX));

    private static final List<String> DATABASE_FIELDS = List.of(
            "pubsub_channels",
            "pubsub_patterns",
            "pubsubshard_channels",
            "tracking_total_keys",
            "tracking_total_items",
            "tracking_total_prefixes",
            "total_blocking_keys",
            "total_blocking_keys_on_nokey",
            "clients_in_timeout_table");
    private static final List<String> NODE_FIELDS = List.of(
            "number_of_cached_scripts",
            "total_error_replies",
            "acl_access_denied_auth",
            "acl_access_denied_cmd",
            "acl_access_denied_key",
            "acl_access_denied_channel");

    private final LocalCluster cluster = CLUSTER.get();

    private Client neighbour() {
        return Client.open("other", cluster.resp("us-1"), 2, "default", LocalCluster.token("eu"));
    }

    private static Map<String, String> info(Client client, List<String> names) {
        Map<String, String> fields = new TreeMap<>();
        client.run("INFO")
                .lines()
                .map(line -> line.split(":", 2))
                .filter(pair -> names.contains(pair[0]))
                .forEach(pair -> fields.put(pair[0], pair[1]));
        assertThat(fields).containsOnlyKeys(names);
        return fields;
    }

    private static long count(Client client, String name) {
        return Long.parseLong(String.join("", info(client, List.of(name)).values()));
    }

    /** Returns the counters while clients are subscribed, tracking, blocked, or have been denied. */
    private static Map<String, String> countsOfBusyClients(Supplier<Client> connect, String login, Runnable meanwhile) {
        List<CompletableFuture<String>> blocked = new ArrayList<>();
        try (Client admin = connect.get();
                Client one = connect.get();
                Client two = connect.get();
                Client three = connect.get();
                Client four = connect.get();
                Client limited = connect.get()) {
            admin.pipeline(List.of(
                    "CONFIG RESETSTAT",
                    "SCRIPT FLUSH",
                    "SCRIPT LOAD 'return 1'",
                    "XGROUP CREATE stream g $ MKSTREAM",
                    "ACL SETUSER limited reset on >secret +get +publish ~own &own",
                    "CLIENT TRACKING ON",
                    "MGET a b"));
            one.pipeline(List.of("CLIENT TRACKING ON", "GET a"));
            two.run("CLIENT TRACKING ON BCAST PREFIX x PREFIX y");
            four.pipeline(List.of("SUBSCRIBE news", "SUBSCRIBE sport", "PSUBSCRIBE n*", "SSUBSCRIBE shard"));
            for (String line : List.of(
                    "NOSUCH",
                    "GET stream",
                    "AUTH " + login + " wrong",
                    "AUTH " + login + " secret",
                    "SET own 1",
                    "GET a",
                    "GET b",
                    "PUBLISH news x")) {
                limited.run(line);
            }
            Map.of(one, "BLPOP l1 l2 0", two, "BLPOP l1 100", three, "XREADGROUP GROUP g c BLOCK 0 STREAMS stream >")
                    .forEach((client, line) -> blocked.add(CompletableFuture.supplyAsync(
                            () -> client.run(line), task -> Thread.ofVirtual().start(task))));
            Await.until("all three clients are blocked", () -> count(admin, "blocked_clients") == 3);

            Map<String, String> counts = info(admin, DATABASE_FIELDS);
            counts.putAll(info(admin, NODE_FIELDS));
            meanwhile.run();
            admin.pipeline(List.of("RPUSH l1 a b", "XADD stream * f v"));
            blocked.forEach(CompletableFuture::join);
            return counts;
        }
    }

    @Test
    void countersMatchRedisAndAreHiddenFromOtherDatabases() {
        Map<String, String> expected;
        try (RedisServer redis = RedisServer.start()) {
            expected = countsOfBusyClients(() -> new Client(redis.connect(2)), "limited", () -> {});
        }
        try (Client neighbour = neighbour();
                Client client = cluster.client("us-1")) {
            Runnable neighbourSeesNothing =
                    () -> assertThat(info(neighbour, DATABASE_FIELDS).values()).containsOnly("0");

            assertThat(countsOfBusyClients(() -> cluster.client("us-1"), "default/limited", neighbourSeesNothing))
                    .isEqualTo(expected)
                    .doesNotContainValue("0");

            Await.until(
                    "the counters return to zero",
                    () -> info(client, DATABASE_FIELDS).values().stream().allMatch("0"::equals));
        }
    }

    @Test
    void theTotalIncludesTheCommandsThatScriptsCall() {
        try (RedisServer redis = RedisServer.start();
                Client oracle = new Client(redis.connect(2));
                Client client = cluster.client("us-1")) {
            assertThat(commandsOfScript(client)).isEqualTo(commandsOfScript(oracle));
        }
    }

    private static long commandsOfScript(Client client) {
        long before = count(client, "total_commands_processed");
        client.run("EVAL 'for i = 1, 50 do redis.call(ARGV[1], KEYS[1]) end' 1 counter INCR");
        return count(client, "total_commands_processed") - before;
    }

    @Test
    void rejectedConnectionsAreCounted() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try (Client client = cluster.client("eu-1")) {
            for (int i = 0; i < CONNECTIONS_MAX + 1; i++) {
                sockets.add(new Socket(
                        cluster.resp("eu-1").getAddress(), cluster.resp("eu-1").getPort()));
            }
            Await.until("two connections are rejected", () -> count(client, "rejected_connections") == 2);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void onlyWritesThatChangeSomethingAreUnsavedChanges() {
        try (Client client = cluster.client("us-1")) {
            client.pipeline(List.of("SET text v", "SADD members a"));
            assertThat(client.run("SAVE")).isEqualTo("OK");

            client.pipeline(List.of(
                    "SET text w NX",
                    "DEL absent",
                    "SADD members a",
                    "SREM members b",
                    "LPOP absent",
                    "PERSIST text",
                    "INCR text",
                    "PUBLISH news x",
                    "EVAL 'return 1' 0"));
            assertThat(count(client, "rdb_changes_since_last_save")).isZero();

            client.pipeline(List.of("SET text w", "SADD members b", "DEL text"));
            assertThat(count(client, "rdb_changes_since_last_save")).isEqualTo(3);
        }
    }

    @Test
    void aSaveTakesNoSnapshotAndIsInvisibleToOtherDatabases() {
        List<String> fields = List.of("rdb_last_save_time", "rdb_saves", "rdb_changes_since_last_save");
        try (Client client = cluster.client("us-1");
                Client neighbour = neighbour()) {
            Map<String, String> neighbourFields = info(neighbour, fields);
            long snapshots = cluster.replica("us-1", "us").counters().snapshotsSaved();
            long before = client.number("LASTSAVE");
            client.run("SET text v");

            Await.until("LASTSAVE advances", () -> {
                assertThat(client.run("BGSAVE")).isEqualTo("Background saving started");
                return client.number("LASTSAVE") > before;
            });
            assertThat(client.run("BGREWRITEAOF")).endsWith("scheduled");

            assertThat(count(client, "rdb_last_save_time")).isEqualTo(client.number("LASTSAVE"));
            assertThat(count(client, "rdb_changes_since_last_save")).isZero();
            assertThat(info(neighbour, fields)).isEqualTo(neighbourFields);
            assertThat(cluster.replica("us-1", "us").counters().snapshotsSaved())
                    .isEqualTo(snapshots);
        }
    }

    @Test
    void aSnapshotIsASavePointOfTheDatabasesThatChanged() {
        try (Client client = cluster.client("us-1")) {
            client.run("SET text v");
            long saves = count(client, "rdb_saves");
            CompletableFuture<Boolean> isSaved = new CompletableFuture<>();

            cluster.replica("us-1", "us").snapshot(isSaved::complete);

            assertThat(isSaved.join()).isTrue();
            Await.until("the save is counted", () -> count(client, "rdb_saves") == saves + 1);
            assertThat(count(client, "rdb_changes_since_last_save")).isZero();
        }
    }

    @Test
    void averageTtlCoversOnlyKeysWithAnExpiry() {
        try (Client client = cluster.client("us-1")) {
            client.pipeline(List.of(
                    "SELECT 7",
                    "SET a v EX 1000",
                    "SET b v EX 3000",
                    "SET c v",
                    "SET far v PXAT 9000000000000000000",
                    "DEL far"));

            assertThat(info(client, List.of("db7")).get("db7"))
                    .matches("keys=3,expires=2,avg_ttl=(19\\d{5}|2000000),.*");
        }
    }
}
