// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Rest;
import io.meridian.metadata.GroupId;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which databases have the level {@code region}, and which kinds of reads it covers. */
final class RegionDefaultIT {
    private static final String NODE = "us-1";
    private static final String HOLD = "raft: {level-max: 4}";
    private static final String NEEDS_LEVEL_5 = "feature level 5";
    private static final String CONFIGURED_TOKEN = "the-token-of-the-early-database-0123456789";

    @TempDir
    private Path folder;

    private static String token(JsonNode database) {
        return database.get("rest_token").asText();
    }

    private static Client client(LocalCluster cluster, String node, String token) {
        return Client.open(node, cluster.resp(node), 2, "default", token);
    }

    /** The levels at which a read runs over RESP and over REST, if its client chooses none. */
    private static List<String> levels(LocalCluster cluster, String token) {
        try (Client client = client(cluster, NODE, token);
                Rest rest = Rest.open(cluster.restUrl(NODE), token)) {
            assertThat(client.run("GET k")).isEqualTo("(nil)");
            return List.of(
                    client.field("MERIDIAN LAST", "level"),
                    rest.send("[\"GET\",\"k\"]").headers().getOrDefault("meridian-consistency", ""));
        }
    }

    @Test
    void regionIsRefusedBelowFeatureLevel5AndThenTheDefaultOfNewDatabases() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with("  early: {id: 7, home: us, consistency: {resp: region, rest: region}, users: {default: {token: "
                        + CONFIGURED_TOKEN + "}}}")
                .with(ManagementClient.SETTINGS)
                .with(HOLD);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            JsonNode old = ManagementClient.of(cluster, NODE, "alice").create("old");
            assertThat(levels(cluster, token(old))).containsExactly("session", "eventual");
            assertThat(levels(cluster, CONFIGURED_TOKEN)).containsOnly("region");
            assertThat(old.has("suggested_consistency")).isFalse();
            assertThat(admin(cluster, "doctor")).contains("nodes responded").doesNotContain("weak-consistency");
            assertRegionIsRefused(cluster, old);

            cluster.stop(NODE);
            cluster.editConfiguration(NODE, yaml -> yaml.replace(HOLD, ""));
            cluster.start(NODE);
            cluster.awaitServing();
            Await.until(
                    "the doctor suggests region", () -> admin(cluster, "doctor").contains("weak-consistency"));

            ManagementClient alice = ManagementClient.of(cluster, NODE, "alice");
            JsonNode fresh = alice.create("fresh");
            assertThat(levels(cluster, token(fresh))).containsOnly("region");
            assertThat(fresh.has("suggested_consistency")).isFalse();
            assertThat(levels(cluster, token(old))).containsExactly("session", "eventual");
            assertThat(levels(cluster, LocalCluster.token("us"))).containsExactly("session", "eventual");
            assertThat(alice.get(ManagementClient.pathOf(old))
                            .ok()
                            .path("suggested_consistency")
                            .asText())
                    .isEqualTo("region");
            assertThat(admin(cluster, "doctor"))
                    .containsPattern("note +weak-consistency .* in: default, "
                            + old.get("name").asText() + "\n");

            alice.send("PATCH", ManagementClient.pathOf(old), "{'consistency':{'resp':'region','rest':'REGION'}}")
                    .ok();
            assertThat(levels(cluster, token(old))).containsOnly("region");
            try (Client client = client(cluster, NODE, token(old))) {
                assertThat(client.run("ACL SETUSER ada consistency=region")).isEqualTo("OK");
                assertThat(client.run("AUTH default+region " + token(old))).isEqualTo("OK");
            }
        }
    }

    private static void assertRegionIsRefused(LocalCluster cluster, JsonNode database) {
        ManagementClient alice = ManagementClient.of(cluster, NODE, "alice");
        alice.post("/v2/redis/database", "{'name':'new','primary_region':'us','consistency':{'resp':'region'}}")
                .fails(409, NEEDS_LEVEL_5);
        alice.send("PATCH", ManagementClient.pathOf(database), "{'consistency':{'rest':'region'}}")
                .fails(409, NEEDS_LEVEL_5);
        assertThat(admin(cluster, "adopt-database?name=early&owner=alice&dry-run"))
                .contains(NEEDS_LEVEL_5);
        try (Client client = client(cluster, NODE, token(database));
                Rest rest = Rest.open(cluster.restUrl(NODE), token(database))) {
            assertThat(client.pipeline(List.of(
                            "MERIDIAN CONSISTENCY region",
                            "AUTH default+region " + token(database),
                            "ACL SETUSER ada consistency=Region")))
                    .allSatisfy(reply -> assertThat(reply).startsWith("-").contains("level 5", "us-1"));
            assertThat(client.run("AUTH default+region wrong")).startsWith("-WRONGPASS");
            assertThat(rest.send("[\"GET\",\"k\"]", Map.of("Meridian-Consistency", "region"))
                            .body())
                    .contains("level 5");
        }
    }

    private static String admin(LocalCluster cluster, String operation) {
        try (Operator operator = new Operator(cluster, "root-key")) {
            return operator.post(NODE, operation).body();
        }
    }

    @Test
    @Tag("long")
    void searchesAndGraphqlSeeTheWritesOfOtherNodesInADatabaseThatSurvivesARegion() throws Exception {
        ClusterPlan plan = ClusterPlan.threeRegions(2)
                .withRoundTripMillis(10)
                .with(ManagementClient.SETTINGS)
                .with("timeouts: {request: 40s}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            JsonNode database = ManagementClient.of(cluster, NODE, "alice").create("shop", ",'survive':'region'");
            String token = token(database);
            try (Client client = client(cluster, NODE, token)) {
                assertThat(client.run("FT.CREATE books PREFIX 1 book: SCHEMA n NUMERIC"))
                        .isEqualTo("OK");
                assertThat(client.run("GET k")).isEqualTo("(nil)");
                String group = client.field("MERIDIAN LAST", "group");
                assertThat(cluster.node(NODE)
                                .topology()
                                .group(GroupId.parse(group))
                                .survivesRegion())
                        .isTrue();
                // Until then, the leader would confirm every read.
                for (String region : plan.regions()) {
                    Await.until(
                            region + " has a quorum",
                            () -> cluster.node(NODE)
                                    .store()
                                    .replica(group)
                                    .orElseThrow()
                                    .visibility()
                                    .members(region)
                                    .equals(plan.nodesOf(region)));
                }
            }
            int written = 0;
            for (String region : plan.regions()) {
                List<String> nodes = plan.nodesOf(region);
                for (List<String> pair : List.of(nodes, nodes.reversed())) {
                    try (Client writer = client(cluster, pair.getFirst(), token);
                            Client reader = client(cluster, pair.getLast(), token);
                            Rest rest = Rest.open(cluster.restUrl(pair.getLast()), token)) {
                        for (int round = 0; round < 10; round++) {
                            assertReadsFollowWrites(writer, reader, rest, ++written);
                        }
                    }
                }
            }
        }
    }

    /** Each read follows a write of its own, so that no earlier read has made the replica catch up. */
    private static void assertReadsFollowWrites(Client writer, Client reader, Rest rest, int n) {
        assertThat(writer.run("HSET book:" + n + " n " + n)).isEqualTo("1");
        assertThat(reader.run("FT.SEARCH books * LIMIT 0 0")).isEqualTo("[" + n + "]");

        assertThat(writer.run("VADD vectors VALUES 2 1 " + n + " e" + n + " NOQUANT"))
                .isEqualTo("1");
        assertThat(reader.run("VSIM vectors VALUES 2 1 " + n + " COUNT 1000")).containsPattern("\\be" + n + "\\b");

        assertThat(writer.run("SET k " + n)).isEqualTo("OK");
        Rest.Response query = new Rest(rest.http(), rest.url() + "/graphql", rest.token())
                .send("{\"query\":\"{redisGet(key: \\\"k\\\")}\"}");
        assertThat(query.body()).isEqualTo("{\"data\":{\"redisGet\":\"" + n + "\"}}");
        assertThat(query.headers()).containsEntry("meridian-consistency", "region");
    }
}
