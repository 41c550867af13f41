// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.idOf;
import static io.meridian.cluster.ManagementClient.pathOf;
import static io.meridian.cluster.ManagementClient.rest;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.server.CommandLines;
import io.meridian.server.node.ExitCode;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The management API beside moves, lost nodes and races, and on a port that is exposed. */
@Tag("long")
final class ManagementFaultsIT {
    private static final String ONE_ACCOUNT = "management:\n  accounts:\n    alice: {key: alice-key}";
    private static final ClusterPlan TWO_REGIONS =
            new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(ManagementClient.SETTINGS);

    @TempDir
    private Path folder;

    @Test
    void withoutTheMetadataGroupReadsAreMarkedAndChangesAreNotApplied() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS.with("timeouts: {request: 3s}"), folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            JsonNode database = alice.create("survivor");
            String key = alice.post("/v2/api-key", "{'name':'ci'}")
                    .ok()
                    .get("api_key")
                    .asText();
            ManagementClient generated = alice.as("alice", key);
            generated.get(pathOf(database)).ok();

            // The metadata group is in the first region by name.
            cluster.kill("eu-1");

            ManagementClient.Answer stale = generated.get(pathOf(database));
            assertThat(stale.ok().get("password")).isEqualTo(database.get("password"));
            assertThat(stale.headers().firstValue("Meridian-Stale")).contains("true");
            alice.get("/v2/redis/database/" + UUID.randomUUID()).fails(503, "cannot reach the metadata group");
            alice.as("alice", "mak_" + "A".repeat(43)).get("/v2/teams").fails(503, "cannot reach");
            alice.post("/v2/redis/database", "{'name':'late','primary_region':'us'}")
                    .fails(503, "not applied");
            assertThat(rest(database, "rest_token", "['SET','a','b']").status()).isEqualTo(200);

            cluster.stop("us-1");
            cluster.start("us-1");
            cluster.ensureRunning("eu-1");
            ManagementClient restarted = generated.at(cluster.consoleUrl("us-1"));
            Await.until("the key works again", () -> restarted.get("/v2/teams").status() == 200);
            assertThat(restarted.labels()).containsExactly("survivor");
            assertThat(restarted.get("/auditlogs").ok().findValuesAsText("action_string"))
                    .containsExactly("Create API Key", "Create Database");
        }
    }

    @Test
    void aKeyThatTheNodeHasNotLearnedYetWorksFromAGuessersAddress() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu", "ap"), 1, 0, "").with(ManagementClient.SETTINGS);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            // The metadata group is in the first region by name.
            ManagementClient near = ManagementClient.of(cluster, "ap-1", "alice");
            ManagementClient guesser =
                    ManagementClient.of(cluster, "us-1", "alice").as("alice", "guess");
            near.create("first");
            cluster.cut("ap", "us");
            cluster.cut("eu", "us");
            String key = near.post("/v2/api-key", "{'name':'ci'}")
                    .ok()
                    .get("api_key")
                    .asText();
            Await.until(
                    "the address is slowed down", () -> guesser.get("/v2/teams").status() == 429);

            var healed = CompletableFuture.runAsync(
                    cluster::endCuts, CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));
            ManagementClient.Answer first = guesser.as("alice", key).get("/v2/teams");

            healed.join();
            // A node that is still reconnecting cannot tell yet.
            assertThat(first.status()).as(first.body()).isIn(200, 503);
            Await.until(
                    "the key works",
                    () -> guesser.as("alice", key).get("/v2/teams").status() == 200);
            Await.until(
                    "a wrong key is refused",
                    () -> guesser.as("alice", "mak_" + "A".repeat(43))
                                    .get("/v2/teams")
                                    .status()
                            == 429);
        }
    }

    @Test
    void aDatabaseKeepsItsDataThroughChangesOfPlacementAndCanBeDeletedDuringOne() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS.withRoundTripMillis(40), folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "eu-1", "alice");
            JsonNode database = alice.create("nomad", ",'consistent':true,'read_regions':['eu']");
            String path = pathOf(database);
            rest(database, "rest_token", "['SET','city','Lisbon']").ok();

            JsonNode pending = alice.send("PATCH", path, "{'primary_region':'eu','dedicated':true}")
                    .ok();
            assertThat(pending.get("modifying_state").asText()).isNotEmpty();
            Await.until(
                    "the move has ended",
                    () -> alice.get(path).ok().get("modifying_state").asText().isEmpty());
            for (JsonNode shown : List.of(pending, alice.get(path).ok())) {
                assertThat(shown.get("home_region").asText()).isEqualTo("eu");
                assertThat(shown.get("dedicated").asBoolean()).isTrue();
                assertThat(shown.get("read_regions")).map(JsonNode::asText).containsExactly("us");
            }
            assertThat(rest(database, "rest_token", "['GET','city']").body()).contains("Lisbon");
            alice.post("/v2/redis/database", "{'name':'second','primary_region':'eu','dedicated':true}")
                    .fails(409, "per-owner.dedicated");

            alice.send("PATCH", path, "{'primary_region':'us','dedicated':false}")
                    .ok();
            Await.until(
                    "the next move has begun",
                    () -> List.of("moving", "")
                            .contains(
                                    alice.get(path).ok().get("modifying_state").asText()));
            Await.until("the database is deleted", () -> {
                ManagementClient.Answer answer = alice.delete(path);
                if (answer.status() == 409) {
                    answer.fails(409, "nothing was deleted");
                    assertThat(alice.labels()).containsExactly("nomad");
                }
                return answer.status() == 200 || answer.status() == 404;
            });
            assertThat(rest(database, "rest_token", "['PING']").status()).isEqualTo(401);
            assertThat(alice.get("/auditlogs").ok().findValuesAsText("action_string"))
                    .containsOnlyOnce("Delete Database");
        }
    }

    /** Region us could otherwise take over without knowing of the move. */
    @Test
    void aRelocationWaitsWhileARegionIsDown() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu", "ap"), 1, 0, "").with(ONE_ACCOUNT);
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            JsonNode database = alice.post(
                            "/v2/redis/database", "{'name':'nomad','primary_region':'ap','read_regions':['eu','us']}")
                    .ok();
            operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
            cluster.stop("us-1");

            alice.send("PATCH", pathOf(database), "{'primary_region':'eu'}").ok();

            Await.until(
                    "the doctor names the region",
                    () -> operator.post("ap-1", "doctor")
                            .body()
                            .matches("(?s).*placement-pending[^\n]*do not respond: \\[us].*"));
            cluster.start("us-1");
            Await.until(
                    "the move has ended",
                    () -> alice.get(pathOf(database))
                            .ok()
                            .get("modifying_state")
                            .asText()
                            .isEmpty());
        }
    }

    @Test
    void aSleepingDatabaseIsShownAndChangedWithoutWaking() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(ONE_ACCOUNT), folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            JsonNode database = alice.create("dozing");
            String path = pathOf(database);
            assertThat(database.get("db_store_max_idle").asLong())
                    .isEqualTo(Duration.ofMinutes(15).toNanos());
            rest(database, "rest_token", "['SETRANGE','key','99999','x']").ok();

            alice.send("PATCH", path, "{'limits':{'sleep_after_millis':1000}}").ok();
            Await.until("it is asleep", () -> alice.get(path).ok().get("asleep").asBoolean());
            alice.send("PATCH", path, "{'limits':{'sleep_after_millis':600000}}")
                    .ok();
            JsonNode rotated =
                    alice.post("/v2/redis/reset-password/" + idOf(database), "").ok();

            assertThat(alice.get("/v2/redis/databases").ok().at("/0/asleep").asBoolean())
                    .isTrue();
            assertThat(rest(rotated, "rest_token", "['STRLEN','key']").body()).contains("100000");
            assertThat(alice.get(path).ok().get("asleep").asBoolean()).isFalse();
        }
    }

    @Test
    void noDatabaseIsLeftWithADeletedTeam() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS.with("  per-owner: {teams: 100}"), folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            ManagementClient inEu = ManagementClient.of(cluster, "eu-1", "alice");
            for (int round = 0; round < 70; round++) {
                String id = idOf(alice.create("db-" + round));
                String team = alice.post("/v2/team", "{'team_name':'t" + round + "'}")
                        .ok()
                        .get("team_id")
                        .asText();

                CompletableFuture<Integer> moved = CompletableFuture.supplyAsync(() -> inEu.post(
                                "/v2/redis/move-to-team", "{'database_id':'" + id + "','team_id':'" + team + "'}")
                        .status());
                int deleted = alice.delete("/v2/team/" + team).status();

                assertThat(moved.join() + " " + deleted).isIn("200 409", "404 200");
            }
            // With the two configured databases, the list is long enough to be streamed.
            assertThat(ManagementClient.of(cluster, "eu-1", "root").labels())
                    .hasSize(72)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aClusterWithoutSecretsIsNotOpenAndNoSecretReachesTheAuditLog() throws Exception {
        Path audit = folder.resolve("audit.log");
        ClusterPlan plan =
                ClusterPlan.oneRegion(1).with("audit: {file: " + audit + "}").with(ONE_ACCOUNT);
        String token;
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            alice.with("Authorization", "Bearer none")
                    .get("/v2/redis/databases")
                    .fails(401, "wrong");
            alice.as("alice-key", "alice").get("/v2/teams").fails(401, "wrong");
            alice.as("alice", "a-near-miss").get("/v2/teams").fails(401, "wrong");

            // Without a token key, tokens are shown once and nothing can be signed.
            JsonNode database = alice.create("once");
            token = database.get("password").asText();
            assertThat(alice.get(pathOf(database)).ok().has("password")).isFalse();
            alice.send("PATCH", pathOf(database), "{'requires_signature':true}").fails(400, "management.token-key");
            alice.delete("/v2/redis/database/" + token).fails(404, "no such database");
            alice.post("/v2/api-key", "{'name':'ci'}").ok();
        }
        assertThat(Files.readString(audit))
                .contains(
                        "\"kind\":\"login\",\"who\":\"alice\"",
                        "\"who\":\"account alice\"",
                        "createDatabase",
                        "createApiKey")
                .doesNotContain(token, "alice-key", "a-near-miss", "mak_");
    }

    @Test
    void oneClientCannotTakeAllConnections() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(ONE_ACCOUNT), folder)) {
            URI url = URI.create(cluster.consoleUrl("us-1"));
            while (idle.size() <= 128) {
                idle.add(new Socket(url.getHost(), url.getPort()));
            }
            idle.getLast().setSoTimeout(30_000);
            assertThat(idle.getLast().getInputStream().read()).isEqualTo(-1);

            for (Socket first : idle.subList(0, 64)) {
                first.shutdownOutput();
                assertThat(first.getInputStream().read()).isEqualTo(-1);
            }
            ManagementClient.of(cluster, "us-1", "alice").get("/v2/teams").ok();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void thePortRequiresTlsLikeTheOthersAndRefusesThePeerSecret() throws Exception {
        CertificateAuthority.in(folder, "test").issue("node", List.of("127.0.0.1"));
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with("tls: {certificate: node.pem, key: node-key.pem, ca-file: authority.pem, clients: required}")
                .with("peer-secret: between-nodes")
                .with(ONE_ACCOUNT);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            ManagementClient.of(cluster, "us-1", "alice").get("/v2/teams").fails(403, "requires TLS");
            String url = "--url=" + cluster.consoleUrl("us-1").replace("http:", "https:");
            String ca = "--cacert=" + CertificateAuthority.certificateIn(folder);

            assertThat(CommandLines.run(List.of("database", "create", "safe", url, ca, "--api-key=alice-key"))
                            .output())
                    .contains("UPSTASH_REDIS_REST_URL=https://127.0.0.1:", "REDIS_URL=rediss://default:mdb_");
            assertThat(CommandLines.run(List.of("database", "list", url, "--api-key=alice-key"))
                            .output())
                    .contains("trust the cluster's CA, as with --cacert");
            assertThat(CommandLines.run(List.of("database", "list", url, ca, "--api-key=between-nodes")))
                    .isEqualTo(new Program.Result(ExitCode.CONFIG, "meridian: the name or the API key is wrong\n"));
        }
    }
}
