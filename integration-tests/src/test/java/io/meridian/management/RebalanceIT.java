// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.failpoint.Failpoint;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that join, fill up and fail, with no operator's command but {@code add-node}. */
final class RebalanceIT {
    private static final long LIMIT = 32 << 20;
    private static final String VALUE = "v".repeat(50_000);
    private static final GroupId FIRST = GroupId.parse("us/0");

    @TempDir
    private Path folder;

    private LocalCluster start(int nodes, String placement) throws Exception {
        return LocalCluster.start(
                ClusterPlan.oneRegion(nodes)
                        .with(ManagementClient.SETTINGS)
                        .with("backup.folder: " + Files.createDirectories(folder.resolve("saved")))
                        .with("limits.maxmemory: 32MiB\nplacement: {rebalance-interval: 1s, " + placement + "}"),
                folder);
    }

    private static void add(LocalCluster cluster, Operator operator, String... nodes) throws Exception {
        cluster.startNew(false, nodes);
        for (String node : nodes) {
            admin(operator, "add-node?region=us&run=" + node + "&name=" + node + "&peer=" + cluster.peer(node));
        }
    }

    private static String admin(Operator operator, String operation) {
        return operator.runUntilDone("us-1", operation);
    }

    private static BackedUpDatabase create(LocalCluster cluster, String label, int keys) {
        BackedUpDatabase database = BackedUpDatabase.create(
                cluster,
                ManagementClient.of(cluster, "us-1", "root"),
                label,
                ",'limits':{'cold_values':0,'sleep_after_millis':0}");
        try (Client client = database.client("us-1")) {
            assertThat(client.pipeline(IntStream.range(0, keys)
                            .mapToObj(i -> "SET k" + i + " " + VALUE + i)
                            .toList()))
                    .containsOnly("OK");
        }
        return database;
    }

    private static Topology topology(LocalCluster cluster) {
        return cluster.node("us-1").topology();
    }

    private static String groupOf(BackedUpDatabase database) {
        return database.cluster()
                .node("us-1")
                .router()
                .layouts()
                .now(database.id())
                .main();
    }

    @Test
    void newNodesRelieveAGroupThatFillsItsNodes() throws Exception {
        try (LocalCluster cluster = start(3, "rebalance: true");
                Operator operator = new Operator(cluster, "root-key")) {
            List<BackedUpDatabase> databases = IntStream.range(0, 4)
                    .mapToObj(i -> create(cluster, "db-" + i, 145))
                    .toList();
            assertThat(cluster.node("us-1").store().memoryBytes()).isGreaterThan(LIMIT / 100 * 85);
            admin(
                    operator,
                    "rebalance?pin=" + databases.get(0).name() + "&pin="
                            + databases.get(1).name());
            BackedUpDatabase moved = databases.getLast();
            assertThat(moved.run("us-1", "TOPIC.ADD events before").getFirst()).doesNotStartWith("-");

            try (Appender appender = new Appender(() -> moved.client("us-2"), "list")) {
                add(cluster, operator, "us-4", "us-5", "us-6");
                Await.until(
                        "the nodes are relieved",
                        () -> topology(cluster).nodes().stream()
                                .allMatch(node ->
                                        cluster.node(node.id().name()).store().memoryBytes() < LIMIT / 2));
                appender.awaitMore();
                String length = appender.finish();
                assertThat(moved.run("us-6", "LLEN list")).containsExactly(length);
            }

            assertThat(databases).map(RebalanceIT::groupOf).containsExactly("us/0", "us/0", "us/1", "us/1");
            assertThat(moved.run("us-1", "GET k144").getFirst()).contains(VALUE + 144);
            assertThat(cluster.node("us-4").store().memoryBytesPeak()).isLessThan(LIMIT / 2);
            assertThat(admin(operator, "rebalance?dry-run"))
                    .contains("is on", "no step would improve", "pinned: database");
        }
    }

    @Test
    @Tag("long")
    void aLostNodeIsReplacedAndReturnsWithoutItsReplica() throws Exception {
        try (LocalCluster cluster = start(3, "rebalance: true, replace-after: 2s");
                Operator operator = new Operator(cluster, "root-key")) {
            BackedUpDatabase database = create(cluster, "shop", 3);
            add(cluster, operator, "us-4");
            assertThat(cluster.node("us-4").store().replicas()).isEmpty();
            cluster.kill("us-3");
            awaitVoters(cluster, "us-1", "us-2", "us-4");
            cluster.kill("us-2");
            Await.until(
                    "the group accepts writes",
                    () -> database.run("us-4", "SET a b").equals(List.of("OK")));
            cluster.start("us-3");
            awaitVoters(cluster, "us-1", "us-3", "us-4");
            assertThat(database.run("us-3", "GET k2").getFirst()).contains(VALUE + 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void anOwnerCanRestoreOrDeleteADatabaseThatIsBeingMoved(boolean deletes) throws Exception {
        try (LocalCluster cluster = start(1, "rebalance: false, group-writes-per-second: 4");
                Operator operator = new Operator(cluster, "root-key")) {
            BackedUpDatabase busy = create(cluster, "busy", 2);
            String backup = busy.backUp("before");
            CompletableFuture<Boolean> holds = new CompletableFuture<>();
            CompletableFuture<Boolean> proceeds = new CompletableFuture<>();
            cluster.node("us-1").store().failpoints().arm(Failpoint.MOVE_HOLDS_COMMANDS, () -> {
                holds.complete(true);
                proceeds.join();
            });
            Await.until("a move is planned", () -> {
                var _ = busy.run("us-1", Collections.nCopies(100, "INCR later").toArray(String[]::new));
                return admin(operator, "rebalance?dry-run").contains("it needs its own group");
            });
            admin(operator, "rebalance");

            try {
                Await.until("the switch is next", holds::isDone);
                if (deletes) {
                    var _ = busy.owner()
                            .send("DELETE", ManagementClient.pathOf(busy.created()), "")
                            .ok();
                } else {
                    busy.restore(backup);
                }
            } finally {
                proceeds.complete(true);
            }

            Await.until("the move has ended", () -> !topology(cluster).isChanging());
            if (deletes) {
                Await.until(
                        "no group has its keys",
                        () -> cluster.node("us-1").store().memoryBytes() < VALUE.length());
            } else {
                assertThat(busy.run("us-1", "EXISTS later", "DBSIZE")).containsExactly("0", "2");
            }
        }
    }

    private static void awaitVoters(LocalCluster cluster, String... nodes) {
        Await.until(() -> "other members than " + topology(cluster).record(), () -> {
            Topology now = topology(cluster);
            return !now.isChanging()
                    && now.group(FIRST).nodes().stream()
                            .map(NodeId::name)
                            .sorted()
                            .toList()
                            .equals(List.of(nodes));
        });
    }

    @Test
    @Tag("long")
    void itStartsWhenTurnedOnAndKeepsTheOperatorsChoices() throws Exception {
        try (LocalCluster cluster = start(3, "rebalance: false, group-writes-per-second: 4");
                Operator operator = new Operator(cluster, "root-key")) {
            BackedUpDatabase busy = create(cluster, "busy", 1);
            add(cluster, operator, "us-4");
            try (Appender appender = new Appender(() -> busy.client("us-2"), "list")) {
                Await.slowlyUntil(
                        () -> "a plan",
                        () -> admin(operator, "rebalance?dry-run").contains("it needs its own group"));
                assertThat(topology(cluster).groups())
                        .singleElement()
                        .matches(group -> group.nodes().size() == 4);
                admin(operator, "rebalance");
                Await.until("it has its own group", () -> !groupOf(busy).equals("us/0"));
                assertThat(topology(cluster).groups())
                        .allMatch(group -> group.nodes().size() == 3);

                admin(operator, "move-database?run=back&to=us/0&name=" + busy.name());
                admin(operator, "promote?run=vote&group=us/0&name=us-4");
                assertThat(admin(operator, "rebalance?dry-run"))
                        .contains("no step would improve", "pinned: database " + busy.name() + ", group us/0");
                String length = appender.finish();
                assertThat(busy.run("us-4", "LLEN list")).containsExactly(length);
            }
            assertThat(operator.post("us-1", "rebalance?pin=typo").body())
                    .contains("there is no database, group or node 'typo'");
        }
    }

    @Test
    void plansPromiseOnlyWhatTheNodesHold() throws Exception {
        String plans =
                "  plans: {payg: {cold-values: false}, large: {maxmemory: 40MiB, cold-values: false}, tiered: {maxmemory: 64MiB}}";
        try (LocalCluster cluster = LocalCluster.start(
                ClusterPlan.oneRegion(1)
                        .with(ManagementClient.SETTINGS)
                        .with(plans)
                        .with("limits.maxmemory: 32MiB\nplacement.overcommit: 1"),
                folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            BackedUpDatabase standard = BackedUpDatabase.create(cluster, alice, "standard", "");
            BackedUpDatabase tiered = BackedUpDatabase.create(cluster, alice, "tiered", ",'plan':'tiered'");
            String path = ManagementClient.pathOf(tiered.created());
            alice.post(
                            "/v2/redis/database",
                            "{'database_name':'more','primary_region':'us','plan':'tiered','limits':{'cold_values':0}}")
                    .fails(403, "without cold values, not of");
            ManagementClient.of(cluster, "us-1", "root")
                    .send("PATCH", path, "{'limits':{'cold_values':0}}")
                    .fails(400, "would remove the rest");
            BackedUpDatabase resident = BackedUpDatabase.create(
                    cluster,
                    alice,
                    "resident",
                    ",'plan':'tiered','limits':{'cold_values':0,'memory_bytes':" + LIMIT + "}");
            for (BackedUpDatabase database : List.of(standard, resident)) {
                assertThat(database.created().get("db_memory_threshold").asLong())
                        .isEqualTo(LIMIT);
                assertThat(database.run("us-1", "INFO memory").getFirst()).contains("maxmemory:" + LIMIT);
            }
            assertThat(alice.get("/v2/redis/plans").ok().findValuesAsText("name"))
                    .contains("payg", "tiered")
                    .doesNotContain("large");
            alice.send("PATCH", ManagementClient.pathOf(standard.created()), "{'plan':'large'}")
                    .fails(403, "region us can hold a database of " + LIMIT + " bytes");

            cluster.stop("us-1");
            cluster.editConfiguration("us-1", yaml -> yaml.replace("overcommit: 1", "overcommit: 1.5"));
            cluster.ensureRunning("us-1");
            assertThat(ManagementClient.of(cluster, "us-1", "alice")
                            .create("large", ",'plan':'large'")
                            .get("plan")
                            .asText())
                    .isEqualTo("large");
        }
    }
}
