// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.proto.DatabaseRecord;
import io.meridian.router.acl.Credentials;
import io.meridian.router.acl.SigningKey;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Revokes access while regions are down, and then loses region ap, which has the metadata group. */
@Tag("long")
final class RevocationIT {
    private static final ClusterPlan PLAN = ClusterPlan.threeRegions(1)
            .with("timeouts: {request: 2s}")
            .with(Tenants.TOKEN_KEY + "\n  accounts: {alice: {key: alice-key}, bob: {key: bob-key}}");

    @TempDir
    private Path folder;

    /** Repeats a request while its outcome is unknown, as the error asks. */
    private static Answer settled(Supplier<Answer> request) {
        AtomicReference<Optional<Answer>> last = new AtomicReference<>(Optional.empty());
        Await.until(() -> "a definite answer: " + last.get(), () -> {
            last.set(Optional.of(request.get()));
            return last.get().orElseThrow().status() < 500;
        });
        return last.get().orElseThrow();
    }

    /** Whether a node lets a token in at this moment. */
    private static boolean admits(LocalCluster cluster, String node, String token) {
        Credentials credentials = cluster.node(node).router().credentials();
        try {
            return credentials.open(Bytes.of(token)).isPresent();
        } catch (CommandException undecided) {
            return false;
        }
    }

    @Test
    void aCreationWhoseGroupDoesNotAnswerIsRefusedOnlyOnceItsWithdrawalIsSafe() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            String inUs = "','primary_region':'us','read_regions':['ap','eu']}";
            settled(() -> alice.post("/v2/redis/database", "{'name':'first" + inUs))
                    .ok();
            // Region ap still commits records, but the opening arrives only after the request has timed out.
            cluster.roundTripMillis(20_000);

            alice.post("/v2/redis/database", "{'name':'late" + inUs).fails(504, "the creation was interrupted");

            cluster.roundTripMillis(0);
        }
    }

    @Test
    void aRevocationIsAcknowledgedOnlyOnceItSurvivesTheLossOfItsRegion() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            Tenant deleted = createForAlice(tenants, "deleted");
            Tenant leaked = createForAlice(tenants, "leaked");
            JsonNode key = alice.post("/v2/api-key", "{'name':'ci'}").ok();
            String team = alice.post("/v2/team", "{'team_name':'blue'}")
                    .ok()
                    .get("team_id")
                    .asText();
            String bob = "{'team_id':'" + team + "','member_email':'bob'";
            alice.post("/v2/teams/member", bob + ",'member_role':'dev'}").ok();
            List<Supplier<Answer>> deletions = List.of(
                    () -> alice.delete("/v2/redis/database/" + deleted.uuid()),
                    () -> alice.delete("/v2/api-key/" + key.get("api_key_id").asText()),
                    () -> alice.send("DELETE", "/v2/teams/member", bob + "}"));
            Supplier<Answer> rotation = () -> alice.post("/v2/redis/reset-password/" + leaked.uuid(), "");
            CatalogRecoveryIT.awaitLearners(cluster, "us-1");
            cluster.kill("eu-1", "us-1");

            String unsafe = "not yet safe from the loss of region ap";
            rotation.get().fails(504, unsafe);
            for (Supplier<Answer> deletion : deletions) {
                deletion.get().fails(504, unsafe);
                deletion.get().fails(504, unsafe);
            }
            assertThat(admits(cluster, "ap-1", deleted.token())).isFalse();
            assertThat(admits(cluster, "ap-1", leaked.token())).isFalse();

            // One other region is enough.
            cluster.start("eu-1");
            deletions.forEach(deletion -> assertThat(settled(deletion).status()).isIn(200, 404));
            String token = settled(rotation).ok().get("rest_token").asText();
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");
            String dryRun = "fail-over?from=ap&to=us&dry-run";
            assertThat(operator.runUntilDone("us-1", dryRun)).contains("respond in region eu. Deleted databases");
            cluster.start("eu-1");
            Await.until(
                    "the dry run finds the other region",
                    () -> !operator.runUntilDone("us-1", dryRun).contains("may come back"));
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=1&accept-loss");

            Await.until("the new token works", () -> admits(cluster, "us-1", token));
            assertThat(admits(cluster, "us-1", deleted.token())).isFalse();
            assertThat(admits(cluster, "us-1", leaked.token())).isFalse();
            ManagementClient inUs = alice.at(cluster.consoleUrl("us-1"));
            assertThat(inUs.as("alice", key.get("api_key").asText())
                            .get("/v2/teams")
                            .status())
                    .isEqualTo(401);
            assertThat(inUs.get("/v2/teams/" + team).ok()).hasSize(1);

            // The lost region still has this token when it returns. The distance delays its first fetch.
            settled(() -> inUs.post("/v2/redis/reset-password/" + leaked.uuid(), ""))
                    .ok();
            cluster.roundTripMillis(300);
            cluster.start("ap-1");
            Await.until(
                    "ap-1 knows of the failover",
                    () -> cluster.node("ap-1")
                                    .catalog()
                                    .groups()
                                    .topology()
                                    .metadataGroup()
                                    .lineage()
                                    .getEpoch()
                                    .getNumber()
                            != 0);
            Await.until("ap-1 has the new records", () -> {
                assertThat(admits(cluster, "ap-1", token)).isFalse();
                return !tenants.knowsToken("ap-1", token);
            });
        }
    }

    @Test
    void narrowingADatabasesAccessIsARevocationAndSoIsOneAtANodeWithoutAReplica() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            Tenants tenants = new Tenants(cluster);
            DatabaseRecord.Builder draft = Tenants.draft("shop", "ap").setOwner("alice");
            draft.getPlacementBuilder().addReadRegions("us");
            Tenant shop = tenants.create("ap-1", draft);
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            String team = alice.post("/v2/team", "{'team_name':'blue'}")
                    .ok()
                    .get("team_id")
                    .asText();
            String unsafe = "not yet safe from the loss of region ap";
            try (Client elsewhere = tenants.client("eu-1", shop)) {
                Await.until(
                        "us confirms", () -> elsewhere.run("ACL SETUSER bob on").equals("OK"));
                cluster.kill("us-1");
                assertThat(elsewhere.run("ACL DELUSER bob"))
                        .startsWith("-UNKNOWN")
                        .contains(unsafe);
            }

            cluster.kill("eu-1");
            String path = "/v2/redis/database/" + shop.uuid();
            alice.send("PATCH", path, "{'eviction':true}").ok();
            List<Supplier<Answer>> changes = List.of(
                    () -> alice.send("PATCH", path, "{'allowed_ips':['127.0.0.1']}"),
                    () -> alice.send("PATCH", path, "{'requires_signature':true}"),
                    () -> alice.post(
                            "/v2/redis/move-to-team",
                            "{'database_id':'" + shop.uuid() + "','team_id':'" + team + "'}"));
            for (Supplier<Answer> change : changes) {
                change.get().fails(504, unsafe);
                change.get().fails(504, unsafe);
            }
            cluster.start("eu-1");
            assertThat(settled(changes.getLast()).status()).isIn(200, 404);
        }
    }

    @Test
    void aTeamAMemberAKeyAndAnAdoptionAreAcknowledgedOnlyOnceTheySurviveAFailover() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "")
                .with("timeouts: {request: 2s}")
                .with(Tenants.TOKEN_KEY + "\n  accounts: {alice: {key: alice-key}, bob: {key: bob-key}}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            ManagedDatabases databases = new Tenants(cluster).on("ap-1");
            String unsafe = "not yet safe from the loss of region ap";
            Supplier<Answer> newTeam = () -> alice.post("/v2/team", "{'team_name':'blue'}");
            settled(() -> alice.post("/v2/api-key", "{'name':'first'}")).ok();
            cluster.kill("eu-1");

            newTeam.get().fails(504, unsafe);
            String team = fieldOfUnknown(newTeam.get(), "team_id");
            Supplier<Answer> newMember = () -> alice.post(
                    "/v2/teams/member", "{'team_id':'" + team + "','member_email':'bob','member_role':'dev'}");
            newMember.get().fails(504, unsafe);
            String key = fieldOfUnknown(alice.post("/v2/api-key", "{'name':'ci'}"), "api_key");
            alice.as("alice", key).get("/v2/teams").ok();
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> databases.adopt("default", "alice", false))
                        .hasMessageContaining(unsafe);
            }

            cluster.start("eu-1");
            settled(newTeam).fails(409, "already owns a team");
            settled(newMember).ok();
            String adopted = databases.adopt("default", "alice", false).getUuid();
            cluster.kill("ap-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            ManagementClient inEu = alice.at(cluster.consoleUrl("eu-1")).as("alice", key);
            assertThat(settled(() -> inEu.get("/v2/teams/" + team)).ok()).hasSize(2);
            settled(() -> inEu.get("/v2/redis/database/" + adopted)).ok();
        }
    }

    @Test
    void anUnconfirmedCredentialOrRotationShowsEverySecretThatItHasIssued() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "")
                .with("timeouts: {request: 2s}")
                .with("management:\n  accounts: {alice: {key: alice-key}}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            settled(() -> alice.post("/v2/api-key", "{'name':'first'}")).ok();
            String uuid = new Tenants(cluster)
                    .on("ap-1")
                    .adopt("default", "alice", false)
                    .getUuid();
            cluster.kill("eu-1");

            Answer credential = alice.post(
                    "/v2/kafka/credential",
                    "{'credential_name':'ci','cluster_id':'" + uuid + "','topic':'*','permissions':'ALL'}");
            Answer rotation = alice.post("/v2/redis/reset-password/" + uuid, "");

            assertThat(List.of(credential.status(), rotation.body().contains("user_tokens")))
                    .containsExactly(504, true);
            JsonNode listed = alice.get("/v2/kafka/credentials").ok().get(0);
            assertThat(fieldOfUnknown(credential, "credential_id"))
                    .isEqualTo(listed.get("credential_id").asText());
            String reader = new ObjectMapper()
                    .readTree(rotation.body())
                    .at("/user_tokens/reader")
                    .asText();
            try (Client client = Client.open("ap-1", cluster.resp("ap-1"), 3, "reader", reader)) {
                assertThat(client.run("ACL WHOAMI")).isEqualTo("reader");
                assertThat(client.run("AUTH " + fieldOfUnknown(credential, "username") + " "
                                + fieldOfUnknown(credential, "password")))
                        .isEqualTo("OK");
            }
        }
    }

    private static String fieldOfUnknown(Answer answer, String field) throws IOException {
        assertThat(answer.status()).isEqualTo(504);
        return new ObjectMapper().readTree(answer.body()).required(field).asText();
    }

    private static Tenant createForAlice(Tenants tenants, String label) {
        DatabaseRecord.Builder draft = Tenants.draft(label, "ap").setOwner("alice");
        draft.getPlacementBuilder().addReadRegions("eu").addReadRegions("us");
        return tenants.create("ap-1", draft);
    }

    private static ManagementClient signed(LocalCluster cluster, String node, SigningKey key) {
        String url = cluster.restUrl(node);
        String input = "(\"@method\" \"@authority\" \"@path\" \"@query\");created=%d;nonce=\"%s\";keyid=\"%s\""
                .formatted(Instant.now().getEpochSecond(), UUID.randomUUID(), key.id());
        String base = """
                "@method": GET
                "@authority": %s
                "@path": /incr/n
                "@query": ?
                "@signature-params": %s""".formatted(URI.create(url).getAuthority(), input);
        String signature = Base64.getEncoder().encodeToString(key.sign(base.getBytes(StandardCharsets.UTF_8)));
        Map<String, String> headers = Map.of("Signature-Input", "sig=" + input, "Signature", "sig=:" + signature + ":");
        return new ManagementClient(url, headers);
    }

    @Test
    void aSignatureFromBeforeAFailoverIsRefused() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "").with(Tenants.TOKEN_KEY);
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Tenant tenant = tenants.create("ap-1", "shop");
            String keyId = tenant.name() + "/default";
            SigningKey key;
            try (Client client = tenants.client("eu-1", tenant)) {
                key = new SigningKey(keyId, client.field("ACL SIGNINGKEY default " + tenant.token(), keyId));
            }
            // The new epoch cannot tell this request from one that ran in the entries that it has lost.
            ManagementClient captured = signed(cluster, "eu-1", key);
            cluster.kill("ap-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            assertThat(settled(() -> captured.get("/incr/n")).status()).isEqualTo(401);
            assertThat(settled(() -> signed(cluster, "eu-1", key).get("/incr/n"))
                            .body())
                    .isEqualTo("{\"result\":1}");
        }
    }
}
