// SPDX-License-Identifier: Apache-2.0
package io.meridian.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.usage.UsageReader;
import io.meridian.metadata.Database;
import io.meridian.server.CommandLines;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sleeping databases as clients and operators see them. */
@Tag("long")
class SleepIT {
    private static final int KEYS = 200;
    private static final String VALUE = "v".repeat(100);

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(3).withGroups(2));

    private final LocalCluster cluster = CLUSTER.get();
    private final List<String> nodes = cluster.plan().nodes();
    private final String first = nodes.getFirst();
    private final Tenants tenants = new Tenants(cluster);
    private final Operator operator = new Operator(cluster);

    @AfterEach
    void closeOperator() {
        operator.close();
    }

    @Test
    void everyKindOfCommandWakesTheDatabaseOnEveryNode() {
        Tenant tenant = filled(tenants.create(first, "kinds"));
        List<List<String>> expected = List.of(
                List.of("GET k7", VALUE),
                List.of("EXISTS k1 k2 none", "2"),
                List.of("KEYS k199", "[k199]"),
                List.of("EVAL_RO \"return redis.call('STRLEN', 'k3')\" 0", "100"),
                List.of("EVAL \"return redis.call('STRLEN', 'k3')\" 0", "100"),
                List.of("SETNX k5 other", "0"));
        for (String node : nodes) {
            try (Client client = tenants.client(node, tenant)) {
                for (String level : List.of("eventual", "session", "linearizable")) {
                    client.run("MERIDIAN CONSISTENCY " + level);
                    for (List<String> call : expected) {
                        sleepEverywhere(tenant);
                        assertThat(client.run(call.getFirst()))
                                .as("%s on %s at %s", call.getFirst(), node, level)
                                .isEqualTo(call.getLast());
                    }
                    sleepEverywhere(tenant);
                    assertThat(client.pipeline(List.of("GET k1", "SETNX k1 x", "GET k2", "STRLEN k3")))
                            .containsExactly(VALUE, "0", VALUE, "100");
                }
            }
            sleepEverywhere(tenant);
            try (Rest rest = Rest.open(cluster.restUrl(node), tenant.token())) {
                assertThat(rest.send("[\"GET\",\"k9\"]").toString()).contains(VALUE);
            }
        }
    }

    @Test
    void loginsMessagesAndStatisticsWakeNothing() {
        Tenant tenant = filled(tenants.create(first, "quiet"));
        sleepEverywhere(tenant);
        for (String node : nodes) {
            try (Client client = tenants.client(node, tenant)) {
                assertThat(client.run("PUBLISH news hello")).isEqualTo("0");
                assertThat(client.number("DBSIZE")).isEqualTo(KEYS);
                assertThat(client.run("INFO keyspace")).contains("keys=" + KEYS);
            }
            assertThat(operator.read(node, "metrics")).contains("meridian_sleep_databases");
            assertThat(operator.runUntilDone(node, "sleeping")).contains(tenant.name());
        }
        operator.runUntilDone(first, "verify?run=quiet");

        assertThat(nodes).allMatch(node -> store(node).isAsleep(tenant.id()));
    }

    @Test
    void watchesAndBlockedClientsOutlastSleep() throws Exception {
        Tenant tenant = filled(tenants.create(first, "waiting"));
        try (Client watcher = tenants.client(nodes.get(1), tenant);
                Client blocked = tenants.client(nodes.get(2), tenant);
                Client writer = tenants.client(first, tenant)) {
            sleepEverywhere(tenant);
            watcher.run("WATCH k1 absent");
            sleepEverywhere(tenant);
            assertThat(watcher.pipeline(List.of("MULTI", "INCR n", "EXEC"))).endsWith("[1]");

            watcher.run("WATCH k1");
            writer.run("SET k1 changed");
            sleepEverywhere(tenant);
            watcher.pipeline(List.of("MULTI", "INCR n", "EXEC"));
            assertThat(watcher.run("GET n")).isEqualTo("1");

            sleepEverywhere(tenant);
            CompletableFuture<String> popped = CompletableFuture.supplyAsync(() -> blocked.run("BLPOP jobs 20"));
            Await.until(
                    "the client blocks",
                    () -> cluster.node(nodes.get(2)).router().counters().blocked() == 1);
            sleepEverywhere(tenant);
            writer.run("RPUSH jobs one");
            assertThat(popped.get(10, TimeUnit.SECONDS)).isEqualTo("[jobs, one]");
        }
    }

    @Test
    void trackedKeysAreInvalidatedAfterSleep() {
        Tenant tenant = filled(tenants.create(first, "tracked"));
        try (Client tracker = tenants.client(nodes.get(1), tenant);
                Client writer = tenants.client(first, tenant)) {
            tracker.run("CLIENT TRACKING ON");
            sleepEverywhere(tenant);
            assertThat(tracker.run("GET k1")).isEqualTo(VALUE);
            sleepEverywhere(tenant);
            writer.run("SET k1 changed");
            assertThat(Client.text(tracker.connection().receive())).isEqualTo("[invalidate, [k1]]");

            writer.run("PEXPIRE k2 2000");
            tracker.run("MERIDIAN CONSISTENCY linearizable");
            if (tracker.run("GET k2").equals(VALUE)) {
                sleepNow(tenant);
                assertThat(Client.text(tracker.connection().receive())).isEqualTo("[invalidate, [k2]]");
            }
        }
    }

    @Test
    void countsLeaveOutKeysThatExpiredDuringSleep() {
        List<Tenant> all = IntStream.range(0, nodes.size() + 1)
                .mapToObj(i -> filled(tenants.create(first, "expired" + i)))
                .toList();
        for (Tenant tenant : all) {
            try (Client client = tenants.client(first, tenant)) {
                client.run("PEXPIRE k0 2000");
            }
            long applied = store(first).replicas().stream()
                    .mapToLong(Replica::appliedIndex)
                    .sum();
            Await.until(
                    "all replicas have the expiry",
                    () -> nodes.stream()
                            .allMatch(node -> store(node).replicas().stream()
                                            .mapToLong(Replica::appliedIndex)
                                            .sum()
                                    >= applied));
            sleepEverywhere(tenant);
        }
        try (Client clock = cluster.client(first)) {
            clock.run("SET later v PX 2500");
            Await.until("the keys have expired", () -> clock.number("EXISTS later") == 0);
        }

        for (int i = 0; i < nodes.size(); i++) {
            try (Client client = tenants.client(nodes.get(i), all.get(i))) {
                assertThat(i == 0 ? client.run("INFO keyspace") : "keys=" + client.run("DBSIZE"))
                        .contains("keys=" + (KEYS - 1));
            }
        }
        UsageReader usage = cluster.node(first).usage().reader();
        assertThat(usage.read(Database.of(all.getLast().record()), usage.today(), usage.today())
                        .keys())
                .isEqualTo(KEYS - 1);
    }

    @Test
    void commandLineAndDoctorReportAFileThatIsDamagedEverywhere() throws IOException {
        Tenant tenant = filled(tenants.create(first, "lost"));
        assertThat(admin("sleep", tenant.name())).contains("asleep on this node");
        assertThat(store(first).isAsleep(tenant.id())).isTrue();
        sleepEverywhere(tenant);
        for (String node : nodes) {
            Files.writeString(fileOf(node, tenant), "damaged");
        }

        try (Client client = tenants.client(first, tenant)) {
            assertThat(client.run("SET k0 v")).contains("MISCONF");
        }
        assertThat(admin("sleeping")).contains(tenant.name(), "it is damaged");
        assertThat(operator.post(first, "doctor").body()).contains("sleep-file-damaged");

        tenants.on(first).delete(tenant.uuid());
        Await.until(
                "the damage is forgotten",
                () -> nodes.stream().allMatch(node -> store(node).sleep().damagedCount() == 0));
    }

    private String admin(String... words) {
        Program.Result result = CommandLines.run(
                Stream.of(List.of("admin"), List.of(words), List.of("--admin", cluster.adminUrl(first)))
                        .flatMap(List::stream)
                        .toList());
        assertThat(result.status()).as("%s", result).isZero();
        return result.toString();
    }

    @Test
    void idleDatabaseSleepsByItselfAndIsAsleepAfterARestart() throws Exception {
        var draft = Tenants.draft("idle", cluster.plan().regions().getFirst());
        draft.getLimitsBuilder().setSleepAfterMillis(1_000);
        Tenant tenant = filled(tenants.create(first, draft));
        awaitAsleep(tenant);
        String restarted = nodes.getLast();
        operator.runUntilDone(restarted, "sleep?name=" + tenant.name());
        cluster.stop(restarted);
        cluster.start(restarted);
        cluster.awaitServing();

        awaitAsleep(tenant);
        try (Client client = tenants.client(restarted, tenant)) {
            assertThat(client.run("GET k0")).isEqualTo(VALUE);
        }
    }

    @Test
    void movesLeaveSleepersAsleep() {
        Tenant moved = filled(tenants.create(first, "moved"));
        Tenant other = filled(tenants.create(first, "other"));
        String region = cluster.plan().regions().getFirst();
        move(other, moved.record().getFirstGroup());
        sleepEverywhere(moved);
        sleepEverywhere(other);

        move(moved, region + (moved.record().getFirstGroup().endsWith("/0") ? "/1" : "/0"));

        assertThat(nodes).allMatch(node -> store(node).isAsleep(other.id()));
        awaitAsleep(moved);
        try (Client client = tenants.client(first, moved)) {
            assertThat(client.number("DBSIZE")).isEqualTo(KEYS);
            assertThat(client.run("GET k0")).isEqualTo(VALUE);
        }
    }

    @Test
    void damagedFileIsReplacedAndDeletedWithItsDatabase() throws IOException {
        Tenant tenant = filled(tenants.create(first, "damaged"));
        sleepEverywhere(tenant);
        Path file = fileOf(first, tenant);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        try (Client client = tenants.client(first, tenant)) {
            assertThat(client.run("GET k0")).isEqualTo(VALUE);
        }
        assertThat(store(first).sleep().repairs()).isEqualTo(1);

        sleepEverywhere(tenant);
        tenants.on(first).delete(tenant.uuid());
        Await.until("the file is deleted", () -> !Files.exists(file));
    }

    @Test
    void operatorIsToldWhyNothingSleeps() {
        Tenant empty = tenants.create(first, "empty");

        assertThat(operator.refusal(first, "sleep?name=nobody")).contains("has no database nobody; it has: ");
        assertThat(operator.refusal(first, "sleep?name=" + empty.name())).contains("has no keys on this node");
        assertThat(operator.runUntilDone(first, "sleep?all&dry-run")).contains("would be put to sleep");
    }

    private Tenant filled(Tenant tenant) {
        try (Client client = tenants.client(first, tenant)) {
            client.pipeline(IntStream.range(0, KEYS)
                    .mapToObj(i -> "SET k" + i + " " + VALUE)
                    .toList());
        }
        Await.until(
                "all replicas have the keys",
                () -> nodes.stream().allMatch(node -> store(node).keyCount(tenant.id()) == KEYS));
        return tenant;
    }

    private void move(Tenant tenant, String group) {
        if (!group.equals(tenant.record().getFirstGroup())) {
            operator.runUntilDone(first, "move-database?pause-ms=20000&run=1&name=" + tenant.name() + "&to=" + group);
        }
    }

    /** Repeats until it holds on all nodes, because a follower may still be applying the last write. */
    private void sleepEverywhere(Tenant tenant) {
        Await.until(tenant.name() + " sleeps on request", () -> {
            sleepNow(tenant);
            return isAsleepEverywhere(tenant);
        });
    }

    private void sleepNow(Tenant tenant) {
        nodes.forEach(node ->
                store(node).replicas().forEach(replica -> replica.sleep().sleep(tenant.id())));
    }

    private void awaitAsleep(Tenant tenant) {
        Await.until(tenant.name() + " sleeps by itself", () -> isAsleepEverywhere(tenant));
    }

    private boolean isAsleepEverywhere(Tenant tenant) {
        return nodes.stream().allMatch(node -> store(node).isAsleep(tenant.id()));
    }

    private Path fileOf(String node, Tenant tenant) {
        Replica replica = store(node).replicas().stream()
                .filter(held -> held.sleep().stubOf(tenant.id()) != null)
                .findFirst()
                .orElseThrow();
        return replica.sleep()
                .folder()
                .pathOf(Objects.requireNonNull(replica.sleep().stubOf(tenant.id()))
                        .fileName());
    }

    private Store store(String node) {
        return cluster.node(node).store();
    }
}
