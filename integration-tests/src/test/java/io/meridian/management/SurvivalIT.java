// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoterSpread;
import io.meridian.server.admin.ReplicaReadiness;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Databases and a control plane that survive a region. The metadata group's home is ap. */
final class SurvivalIT {
    private static final String CREATE = "/v2/redis/database";

    @TempDir
    private Path folder;

    private static ClusterPlan plan(int nodesPerRegion, boolean spreadsMetadata) {
        return ClusterPlan.threeRegions(nodesPerRegion)
                .withRoundTripMillis(10)
                .with(Tenants.TOKEN_KEY)
                .with("  accounts: {alice: {key: alice-key}}")
                .with("  plans: {free: {survive-max: node}}")
                .with("timeouts: {request: 40s}")
                .with("placement: {spread-metadata: " + spreadsMetadata + "}");
    }

    private static JsonNode create(ManagementClient owner, String name, String more) {
        return owner.post(CREATE, "{'name':'" + name + "','primary_region':'ap'" + more + "}")
                .ok();
    }

    private static Client client(LocalCluster cluster, String node, JsonNode database) {
        return Client.open(
                node,
                cluster.resp(node),
                3,
                "default",
                database.get("rest_token").asText());
    }

    private static void awaitSurvival(ManagementClient owner, JsonNode database, String field, String expected) {
        Await.until(
                field + " is " + expected,
                () -> owner.get("/v2/redis/survival/" + ManagementClient.idOf(database))
                        .ok()
                        .path(field)
                        .asText()
                        .equals(expected));
    }

    private static void change(ManagementClient owner, JsonNode database, String body) {
        var _ = owner.send("PATCH", ManagementClient.pathOf(database), body).ok();
        Await.until(
                body + " is done",
                () -> owner.get(ManagementClient.pathOf(database))
                        .ok()
                        .get("modifying_state")
                        .asText()
                        .isEmpty());
    }

    private static void awaitDoctor(Operator operator, String query, String pattern) {
        Await.until(
                "the doctor says " + pattern,
                () -> Pattern.compile(pattern)
                        .matcher(operator.post("us-1", "doctor" + query).body())
                        .find());
    }

    private static void awaitSpreadMetadata(LocalCluster cluster) {
        Await.until("the metadata group is spread", () -> {
            Topology now = cluster.node("us-1").topology();
            return !now.isChanging() && VoterSpread.isSpread(now.metadataGroup(), now);
        });
    }

    @Test
    void clientsAndOwnersContinueWhileTheHomeRegionIsLost() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(1, true), folder);
                Operator operator = new Operator(cluster)) {
            awaitSpreadMetadata(cluster);
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            String named = "{'name':'no','primary_region':'ap','survive':";
            alice.post(CREATE, named + "'zone'}").fails(400, "node or region");
            alice.post(CREATE, named + "'region','read_regions':['eu']}").fails(400, "three regions");
            alice.post(CREATE, named + "'region','read_regions':[]}").fails(400, "three regions");
            alice.post(CREATE, named + "'region','plan':'free'}").fails(403, "does not allow");
            JsonNode shop = create(alice, "shop", ",'survive':'region'");
            assertThat(shop.get("read_regions")).map(JsonNode::asText).containsExactlyInAnyOrder("eu", "us");
            alice.send("PATCH", ManagementClient.pathOf(shop), "{'plan':'free'}")
                    .fails(403, "does not allow");
            alice.send("PATCH", ManagementClient.pathOf(shop), "{'read_regions':[]}")
                    .fails(400, "three regions");
            assertThat(alice.get("/v2/redis/regions").ok().findValues("round_trip_millis"))
                    .hasSize(3)
                    .allSatisfy(times -> assertThat(times).hasSize(2).allMatch(millis -> millis.asDouble() >= 10));
            awaitSurvival(alice, shop, "survives", "region");

            try (Appender writer = new Appender(() -> client(cluster, "eu-1", shop), "list");
                    Client blocked = client(cluster, "us-1", shop);
                    Client subscriber = client(cluster, "us-1", shop);
                    Client client = client(cluster, "eu-1", shop)) {
                subscriber.run("SUBSCRIBE news");
                CompletableFuture<String> popped =
                        CompletableFuture.supplyAsync(() -> blocked.run("BLPOP jobs 0"), Thread::startVirtualThread);
                writer.awaitMore();
                cluster.kill("ap-1");
                writer.awaitMore();

                client.run("EVAL \"redis.call('rpush','jobs','one') redis.call('publish','news','up')\" 0");
                assertThat(popped.join()).isEqualTo("[jobs, one]");
                assertThat(Client.text(subscriber.connection().receive())).contains("up");
                String written = writer.finish();
                assertThat(client.pipeline(List.of("SET k v", "LLEN list"))).containsExactly("OK", written);
            }
            JsonNode late = create(alice, "late", ",'survive':'region'");
            assertThat(alice.get("/v2/redis/survival?ids=" + ManagementClient.idOf(late))
                            .ok())
                    .hasSize(1);
            var _ = alice.post("/v2/redis/reset-password/" + ManagementClient.idOf(late), "")
                    .ok();
            var _ = alice.delete(ManagementClient.pathOf(late)).ok();
            awaitSurvival(alice, shop, "survives", "nothing");
            awaitDoctor(operator, "", "survival-at-risk.*shop");
            Pattern atRisk = Pattern.compile("meridian_databases_at_risk\\{.*survive=\"region\".*} [1-9]");
            Await.until(
                    "the alert's metric rises",
                    () -> Stream.of("us-1", "eu-1")
                            .anyMatch(node -> atRisk.matcher(operator.read(node, "metrics"))
                                    .find()));
        }
    }

    @Test
    @Tag("long")
    void otherDatabasesFailOverWithoutTheMetadataAndTheLeaderReturnsHome() throws Exception {
        ClusterPlan plan =
                plan(1, true).with("backup: {folder: " + Files.createDirectory(folder.resolve("backups")) + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            awaitSpreadMetadata(cluster);
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            JsonNode shop = create(alice, "shop", ",'survive':'region'");
            try (Appender writer = new Appender(() -> client(cluster, "eu-1", shop), "list")) {
                cluster.kill("ap-1");
                writer.awaitMore();
                Await.until(
                        "a failover is possible",
                        () -> operator.post("us-1", "fail-over?from=ap&to=us&dry-run")
                                        .statusCode()
                                == 200);
                operator.runUntilDone("us-1", "fail-over?from=ap&to=us&accept-loss&run=1");
                assertThat(cluster.node("us-1").topology().failedOverGroups())
                        .map(group -> group.id().toString())
                        .containsExactly("ap/1");

                var _ = alice.post("/v2/redis/create-backup/" + ManagementClient.idOf(shop), "{'name':'in the outage'}")
                        .ok();
                assertThat(alice.get("/v2/redis/list-backup/" + ManagementClient.idOf(shop))
                                .ok()
                                .toString())
                        .contains("completed");

                cluster.start("ap-1");
                awaitSurvival(alice, shop, "survives", "region");
                awaitSurvival(alice, shop, "leader_region", "ap");
                writer.awaitMore();
            }
        }
    }

    @Test
    @Tag("long")
    void aVoterThatHasLostItsDiskIsNotReadyUntilItIsReplaced() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(1, true), folder);
                Operator operator = new Operator(cluster)) {
            awaitSpreadMetadata(cluster);
            operator.runUntilDone("us-1", "switch-over?run=1&from=eu&to=us");
            cluster.kill("eu-1");
            cluster.loseDisk("eu-1");
            cluster.start("eu-1");
            long waivedNanos = System.nanoTime() + ReplicaReadiness.REMOTE_TIMEOUT.toNanos();
            Await.until("a learner would no longer be waited for", () -> System.nanoTime() - waivedNanos > 0);

            assertThat(operator.read("eu-1", "readyz")).contains("[-]group ap/0");
            operator.runUntilDone("us-1", "replace-node?name=eu-1");
            cluster.awaitServing();
        }
    }

    @Test
    @Tag("long")
    void theSettingChangesOnlineInBothDirections() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(2, true), folder);
                Operator operator = new Operator(cluster)) {
            awaitSpreadMetadata(cluster);
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            for (boolean isDedicated : List.of(false, true)) {
                JsonNode shop = create(alice, "shop " + isDedicated, ",'dedicated':" + isDedicated);
                String name = shop.get("name").asText();
                operator.runUntilDone("us-1", "place-prefix?run=1&prefix=eu:&to=eu&name=" + name);
                try (Appender writer = new Appender(() -> client(cluster, "eu-1", shop), "list");
                        Appender inPrefix = new Appender(() -> client(cluster, "us-1", shop), "eu:list")) {
                    change(alice, shop, "{'survive':'region'}");
                    awaitSurvival(alice, shop, "survives", "region");
                    assertThat(operator.refusal("us-1", "move-database?run=2&to=us/0&name=" + name))
                            .contains("differs in what it survives");
                    change(alice, shop, "{'survive':'node'}");
                    assertThat(alice.get("/v2/redis/survival/" + ManagementClient.idOf(shop))
                                    .ok()
                                    .get("voter_regions"))
                            .map(JsonNode::asText)
                            .containsExactly("ap");
                    writer.awaitMore();
                    inPrefix.awaitMore();
                }
            }
        }
    }

    @Test
    @Tag("long")
    void anExistingClusterSpreadsItsMetadataAndKeepsItSpread() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(1, false), folder);
                Operator operator = new Operator(cluster)) {
            awaitDoctor(operator, "", "admin spread-metadata");
            try (Appender writer = new Appender(
                    () -> Client.open("ap", cluster.resp("ap-1"), 3, "default", LocalCluster.token("ap")), "list")) {
                assertThat(operator.runUntilDone("us-1", "spread-metadata?run=1"))
                        .contains("survives a region");
                writer.awaitMore();
            }
            awaitDoctor(operator, "?databases", "ap +node +nothing +ap/1");

            operator.runUntilDone("us-1", "switch-over?run=2&from=eu&to=us");
            assertThat(operator.runUntilDone("us-1", "remove-region?name=eu&dry-run"))
                    .contains("ap/0 would no longer survive");
            operator.runUntilDone("us-1", "remove-region?run=3&name=eu");
            cluster.stop("eu-1");
            assertThat(operator.refusal("us-1", "spread-metadata?run=4")).contains("the cluster has only 2");
            ManagementClient.of(cluster, "us-1", "alice")
                    .post(CREATE, "{'name':'no','primary_region':'ap','survive':'region'}")
                    .fails(400, "the cluster has only 2");
            cluster.startNew(false, "sa-1");
            operator.runUntilDone("us-1", "add-region?run=5&name=sa&node=sa-1=" + cluster.peer("sa-1"));
            awaitSpreadMetadata(cluster);

            operator.runUntilDone("us-1", "set-voters?run=6&group=ap/0&voter=ap-1");
            awaitSpreadMetadata(cluster);
            operator.runUntilDone("us-1", "spread-metadata?run=7&off");
            operator.runUntilDone("us-1", "set-voters?run=8&group=ap/0&voter=ap-1");
            awaitDoctor(operator, "", "admin spread-metadata");
        }
    }

    @Test
    @Tag("long")
    void aConfiguredDatabaseFollowsItsFileAndKeepsItsSurvivalInAMove() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(1, false), folder);
                Operator operator = new Operator(cluster)) {
            try (Client client = cluster.client("us-1")) {
                client.run("SET k v");
            }
            for (String node : cluster.plan().nodes()) {
                cluster.editConfiguration(
                        node, file -> file.replace("    home: us\n", "    home: us\n    survive: region\n"));
                cluster.stop(node);
                cluster.ensureRunning(node);
            }
            awaitDoctor(operator, "?databases", "default +region +region +us/1");
            operator.runUntilDone("us-1", "move-database?run=1&name=default&to=eu");
            awaitDoctor(operator, "?databases", "default +region +region +eu/1");

            for (String node : cluster.plan().nodes()) {
                operator.runUntilDone(node, "sleep?name=default");
            }
            cluster.kill("eu-1");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("GETSET k w")).isEqualTo("v");
            }

            cluster.kill("ap-1");
            Await.until(
                    "the dry run warns",
                    () -> operator.post("us-1", "fail-over?from=eu&to=us&dry-run")
                            .body()
                            .contains("group eu/1 survives the loss of one region"));
        }
    }
}
