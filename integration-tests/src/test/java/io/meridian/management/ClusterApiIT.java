// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.pathOf;
import static io.meridian.cluster.ManagementClient.rest;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The routes below /v2/cluster. The last tests kill the node that has the metadata group's only voter. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ClusterApiIT {
    private static final String STATUS = "/v2/cluster/status";
    private static final String DOCTOR = "/v2/cluster/doctor";
    private static final String MOVES = "/v2/cluster/moves";
    private static final String AUDIT = "/v2/cluster/audit";

    private LocalCluster cluster;
    private ManagementClient root;
    private ManagementClient viewer;
    private ManagementClient alice;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(
                new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(ManagementClient.SETTINGS), folder);
        root = ManagementClient.of(cluster, "us-1", "root");
        viewer = ManagementClient.of(cluster, "us-1", "viewer");
        alice = ManagementClient.of(cluster, "eu-1", "alice");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void onlyOperatorsSeeTheClusterAndOnlyAdminsItsAuditLog() {
        for (String path : List.of(STATUS, DOCTOR, MOVES, AUDIT)) {
            alice.get(path).fails(403, "only an operator");
        }
        viewer.get(AUDIT).fails(403, "role 'admin'");
        assertThat(root.post(STATUS, "").status()).isEqualTo(405);
    }

    @Test
    void theStatusHasEachReplicasRoleAndPosition() {
        Await.until(
                "the group is healthy",
                () -> group("us/0").get("state").asText().equals("healthy"));

        JsonNode status = viewer.get(STATUS).ok();
        assertThat(status.get("served_by").asText()).isEqualTo("us-1");
        assertThat(status.get("regions").findValuesAsText("version")).hasSize(2);
        JsonNode group = group("us/0");
        assertThat(group.get("leader").asText()).isEqualTo("us-1");
        assertThat(group.findValuesAsText("role")).containsExactly("leader", "learner");
        assertThat(group.get("replicas")).allSatisfy(replica -> {
            assertThat(replica.get("term").asLong()).isPositive();
            assertThat(replica.get("applied_index").asLong()).isPositive();
            assertThat(replica.get("lag_entries").asLong()).isNotNegative();
            assertThat(replica.get("staleness_millis").asLong()).isNotNegative();
        });
    }

    @Test
    void theStatusMergesTheEdgesThatProbeAnyNode() {
        try (Client us = cluster.client("us-1");
                Client eu = cluster.client("eu-1")) {
            assertThat(us.field("MERIDIAN EDGE HELLO 1 oslo 0.3.0", "protocol")).isEqualTo("1");
            us.send("MERIDIAN EDGE HELLO 1 lima 0.3.0 hits 7 misses 2 of-a-newer-edge 1");
            eu.send("MERIDIAN EDGE HELLO 1 lima 0.3.0 hits 7 misses 2");
        }

        JsonNode edges = viewer.get(STATUS).ok().get("edges");

        assertThat(edges.findValuesAsText("name")).containsExactly("lima", "oslo");
        assertThat(edges.at("/0/origins")).hasToString("[\"eu-1\",\"us-1\"]");
        assertThat(edges.at("/0/address").asText()).isEqualTo("127.0.0.1");
        assertThat(edges.at("/0/hits").asLong()).isEqualTo(7);
        assertThat(edges.get(1).has("hits")).isFalse();
    }

    @Test
    void theAuditLogMergesTheLinesOfAllNodes() {
        alice.create("audited");
        root.as("root", "wrong").get(STATUS).fails(401, "wrong");

        assertThat(root.get(AUDIT + "?kind=login&limit=1").ok().findValuesAsText("node"))
                .containsExactly("us-1");
        JsonNode lines = root.get(AUDIT).ok().get("lines");
        assertThat(lines.at("/0/kind").asText()).isEqualTo("login");
        assertThat(lines).anySatisfy(line -> {
            assertThat(line.get("node").asText()).isEqualTo("eu-1");
            assertThat(line.get("who").asText()).isEqualTo("account alice");
            assertThat(line.get("what").asText()).contains("audited");
        });
        root.get(AUDIT + "?kind=other").fails(400, "'kind'");
        root.get(AUDIT + "?limit=0").fails(400, "from 1 to 500");
        root.get(AUDIT + "?limit=x").fails(400, "from 1 to 500");
        root.get(AUDIT + "?limit=501").fails(400, "from 1 to 500");
    }

    @Test
    @Tag("long")
    void theDoctorNamesKeysOnlyToAdmins() {
        rest(alice.create("large"), "rest_token", "['SETRANGE','huge-key','17000000','x']")
                .ok();

        Await.until("the key is found", () -> root.get(DOCTOR).body().contains("huge-key"));
        assertThat(viewer.get(DOCTOR).body()).contains("big-key").doesNotContain("huge-key");
    }

    @Test
    @Tag("long")
    void aChangeOfPlacementIsListedUntilItHasEnded() {
        JsonNode database = alice.create("nomad", ",'read_regions':['eu']");
        alice.send("PATCH", pathOf(database), "{'primary_region':'eu'}").ok();

        ManagementClient inEu = viewer.at(cluster.consoleUrl("eu-1"));
        JsonNode pending = inEu.get(MOVES).ok().at("/placements/0");
        assertThat(pending.get("label").asText()).isEqualTo("nomad");
        assertThat(pending.findValuesAsText("home")).containsExactly("us", "eu");
        Await.until(
                "it has ended",
                () -> inEu.get(MOVES).ok().get("placements_total").asInt() == 0);
        JsonNode last = inEu.get(MOVES).ok().get("last");
        assertThat(last.get("description").asText())
                .contains(database.get("name").asText());
        assertThat(last.get("failure").asText()).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void allRoutesAnswerWithoutTheMetadataGroupAndNameTheSilentNode() {
        cluster.kill("eu-1");

        // The console signs in with this request, which would be marked if it had tried to reach the metadata group.
        ManagementClient.Answer signIn = viewer.get("/v2/account");
        assertThat(signIn.ok().get("operator").asBoolean()).isTrue();
        assertThat(signIn.headers().firstValue("Meridian-Stale")).isEmpty();

        JsonNode silent = viewer.get(STATUS).ok().at("/regions/1/nodes/0");
        assertThat(silent.get("name").asText()).isEqualTo("eu-1");
        assertThat(silent.get("responds").asBoolean()).isFalse();
        assertThat(silent.get("problem").asText()).contains("does not respond");
        assertThat(group("eu/0").get("metadata").asBoolean()).isTrue();
        assertThat(group("eu/0").get("healthy_voters").asInt()).isZero();
        assertThat(group("us/0").findValuesAsText("state")).containsExactly("degraded", "healthy", "silent");

        assertThat(viewer.get(DOCTOR).ok().get("findings")).anySatisfy(finding -> {
            assertThat(finding.get("check").asText()).isEqualTo("node-silent");
            assertThat(finding.get("remedy").asText()).contains("Start the node");
        });
        assertThat(root.get(AUDIT).ok().get("missing_nodes"))
                .map(JsonNode::asText)
                .containsExactly("eu-1");
        assertThat(viewer.get(MOVES).ok().get("placements")).isEmpty();
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE)
    void aSilentLeaderIsNoLongerNamedOnceItsReplicasAreStale() {
        if (cluster.isRunning("eu-1")) {
            cluster.kill("eu-1");
        }

        Await.until(
                "it has no leader", () -> group("eu/0").get("state").asText().equals("no-leader"));
        assertThat(group("eu/0").has("leader")).isFalse();
    }

    private JsonNode group(String id) {
        return viewer.get(STATUS)
                .ok()
                .get("groups")
                .valueStream()
                .filter(group -> group.get("id").asText().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
