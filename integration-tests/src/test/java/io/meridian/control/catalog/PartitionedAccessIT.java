// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.proto.PlacementRecord;
import io.meridian.router.acl.SigningKey;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What tokens and signatures can do while regions are cut off from each other. Region ap has the metadata group. */
@Tag("long")
final class PartitionedAccessIT {
    private static final ClusterPlan TWO_REGIONS = new ClusterPlan(List.of("ap", "eu"), 1, 0, "");

    /** A write outlasts a partition, and the time that its node takes to reconnect. */
    private static final ClusterPlan PATIENT = ClusterPlan.threeRegions(1).with("timeouts: {request: 55s}");

    @TempDir
    private Path folder;

    @Test
    void aRotatedTokenIsUselessAtANodeThatHasMissedTheRotation() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder)) {
            Tenants tenants = new Tenants(cluster);
            // Node eu-1 has no replica of this database, and reaches its group but not the metadata group.
            Tenant old = tenants.create("ap-1", Tenants.draft("shop", "us"));
            try (Client writer = tenants.client("eu-1", old);
                    Client reader = tenants.client("eu-1", old);
                    Client idle = tenants.client("eu-1", old);
                    Client other = tenants.client("eu-1", old)) {
                assertThat(writer.run("SET k before")).isEqualTo("OK");
                assertThat(other.run("ACL SETUSER bob on >secret ~* +@all")).isEqualTo("OK");
                assertThat(other.run("AUTH " + old.name() + "/bob secret")).isEqualTo("OK");
                cluster.cut("ap", "eu");

                Tenant rotated = Tenant.of(tenants.on("ap-1").rotateTokens(old.uuid()));

                assertRefused(writer, "SET loot 1");
                assertThat(other.run("SET k after")).isEqualTo("OK");
                assertRefused(reader, "GET k");
                Await.until("the idle client is disconnected", () -> catchThrowable(() -> idle.run("PING")) != null);
                assertThat(rest(cluster, "eu-1", old.token()).get("/get/k").status())
                        .isEqualTo(401);
                assertThat(tenants.knowsToken("eu-1", old.token()))
                        .as("the node's catalog is stale")
                        .isTrue();
                try (Client owner = tenants.client("us-1", rotated)) {
                    assertThat(owner.run("MGET k loot")).isEqualTo("[after, (nil)]");
                }
            }
        }
    }

    @Test
    void aWriteThatANodeAcceptedAfterARevocationIsNotApplied() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PATIENT, folder);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Client owner = cluster.client("us-1");
                Client deleted = cluster.client("eu-1");
                Client limited = cluster.client("eu-1");
                Client granted = cluster.client("eu-1")) {
            Map<String, Client> clients = Map.of("deleted", deleted, "limited", limited, "granted", granted);
            clients.forEach((user, client) -> {
                assertThat(owner.run("ACL SETUSER " + user + " on >secret ~* +set"))
                        .isEqualTo("OK");
                Await.until(
                        "the user is known",
                        () -> client.run("AUTH default/" + user + " secret").equals("OK"));
            });
            assertThat(owner.run("ACL SETUSER web on >old ~* +@all")).isEqualTo("OK");
            ManagementClient web = rest(cluster, "eu-1", owner.run("ACL RESTTOKEN web old"));
            Await.until("the token works", () -> web.get("/set/k/v").status() == 200);
            cluster.cut("eu", "us");
            cluster.cut("eu", "ap");
            assertThat(owner.pipeline(List.of(
                            "ACL DELUSER deleted",
                            "ACL SETUSER limited -set",
                            "ACL SETUSER granted +get",
                            "ACL SETUSER web <old >new")))
                    .containsExactly("1", "OK", "OK", "OK");

            List<Future<?>> writes = new ArrayList<>();
            clients.forEach((user, client) ->
                    writes.add(threads.submit(() -> catchThrowable(() -> client.run("SET " + user + " 1")))));
            writes.add(threads.submit(() -> web.get("/set/web/1")));
            try (Client watcher = cluster.client("eu-1")) {
                Await.until(
                        "the node has accepted the writes",
                        () -> watcher.run("CLIENT LIST").split("cmd=set", -1).length > writes.size());
            }
            cluster.endCuts();
            for (Future<?> write : writes) {
                write.get();
            }

            Await.until(
                    "the allowed write is applied",
                    () -> owner.run("GET granted").equals("1"));
            assertThat(owner.run("MGET deleted limited web")).isEqualTo("[(nil), (nil), (nil)]");
        }
    }

    @Test
    void theFurtherGroupsOfASplitDatabaseRefuseARevokedUser() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.threeRegions(1), folder);
                Operator operator = new Operator(cluster);
                Client owner = cluster.client("us-1");
                Client early = cluster.client("eu-1");
                Client deleted = cluster.client("eu-1");
                Client limited = cluster.client("eu-1");
                Client kept = cluster.client("eu-1")) {
            Map.of("early", early, "deleted", deleted, "limited", limited, "kept", kept)
                    .forEach((user, client) -> {
                        assertThat(owner.run("ACL SETUSER " + user + " on >secret ~* +set +get"))
                                .isEqualTo("OK");
                        Await.until(
                                "the user is known",
                                () -> client.run("AUTH default/" + user + " secret")
                                        .equals("OK"));
                    });
            operator.runUntilDone("ap-1", "place-prefix?name=default&prefix=ap:&to=ap");
            Await.until("the prefix is served", () -> early.run("SET ap:k v").equals("OK"));
            cluster.cut("eu", "us");

            assertThat(owner.pipeline(List.of("ACL DELUSER deleted", "MULTI", "ACL SETUSER limited -set", "EXEC")))
                    .containsExactly("1", "OK", "QUEUED", "[OK]");

            assertThat(deleted.run("SET ap:deleted 1")).startsWith("-WRONGPASS");
            assertThat(limited.run("SET ap:limited 1")).startsWith("-TRYAGAIN the user's permissions");
            assertThat(kept.run("SET ap:kept 1")).isEqualTo("OK");

            // A group that does not answer may still accept the user.
            cluster.endCuts();
            cluster.kill("ap-1");
            assertThat(owner.run("ACL DELUSER early")).startsWith("-UNKNOWN");
            cluster.start("ap-1");
            Await.until(
                    "the repetition confirms it",
                    () -> owner.run("ACL DELUSER early").equals("0"));
        }
    }

    @Test
    void aDeletedKafkaCredentialAndAnExcludedAddressAreRefusedAtANodeThatHasMissedThat() throws Exception {
        ClusterPlan plan =
                ClusterPlan.threeRegions(1).with(ManagementClient.SETTINGS).withKafka();
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            Tenants tenants = new Tenants(cluster);
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            // Node eu-1 has no replica of this database, and reaches its group but not the metadata group.
            Tenant tenant = tenants.create("ap-1", Tenants.draft("shop", "us").setOwner("alice"));
            JsonNode credential = createCredential(alice, tenant);
            ManagementClient producer = producer(cluster, "eu-1", credential);
            Await.until(
                    "the credential works", () -> producer.get("/produce/t/a").status() == 200);
            try (Client client = tenants.client("eu-1", tenant)) {
                assertThat(client.run("SET k v")).isEqualTo("OK");
                cluster.cut("ap", "eu");

                alice.delete(pathOf(credential)).ok();

                assertThat(producer.get("/produce/t/b").status()).isEqualTo(503);
                assertThat(client.run("SET k w")).isEqualTo("OK");

                alice.post("/v2/redis/update-allowlist/" + tenant.uuid(), "{'allowed_ips':['192.0.2.1']}")
                        .ok();

                assertThat(client.run("SET k x")).startsWith("-TRYAGAIN the database's access rules");
            }
            alice.post("/v2/redis/update-allowlist/" + tenant.uuid(), "{'allowed_ips':null}")
                    .ok();
            cluster.endCuts();
            ManagementClient caughtUp = rest(cluster, "eu-1", tenant.token());
            Await.until("the node has caught up", () -> caughtUp.get("/set/k/y").status() == 200);

            cluster.cut("ap", "eu");
            alice.send("PATCH", "/v2/redis/database/" + tenant.uuid(), "{'requires_signature':true}")
                    .ok();

            caughtUp.get("/set/k/z").fails(503, "access rules");
        }
    }

    @Test
    void theDeletionOfAKafkaCredentialIsUnconfirmedWhileItsDatabaseIsDown() throws Exception {
        ClusterPlan plan =
                ClusterPlan.threeRegions(1).with(ManagementClient.SETTINGS).withKafka();
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            Tenant tenant = new Tenants(cluster)
                    .create("ap-1", Tenants.draft("shop", "us").setOwner("alice"));
            String path = pathOf(createCredential(ManagementClient.of(cluster, "ap-1", "alice"), tenant));
            cluster.kill("us-1");
            // After a restart, the node does not know the feature level of the database's group.
            cluster.kill("ap-1");
            cluster.start("ap-1");
            Await.until(
                    "the metadata group is back",
                    () -> cluster.isServing("ap-1")
                            && cluster.node("ap-1").catalog().records().trySync());
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");

            alice.delete(path).fails(504, "repeat the request when the group");
            alice.delete(path).fails(504, "repeat the request when the group");

            cluster.start("us-1");
            Await.until("the repetition confirms it", () -> alice.delete(path).status() == 404);
        }
    }

    @Test
    void theLostWritesOfADeletedKafkaCredentialWaitForAReview() throws Exception {
        String management = ManagementClient.SETTINGS.substring(ManagementClient.SETTINGS.indexOf("management:"));
        try (LocalCluster cluster =
                        LocalCluster.start(TWO_REGIONS.with(management).withKafka(), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Tenant tenant = tenants.create(
                    "ap-1",
                    Tenants.draft("shop", "ap")
                            .setOwner("alice")
                            .mergePlacement(PlacementRecord.newBuilder()
                                    .addReadRegions("eu")
                                    .build()));
            JsonNode deleted = createCredential(ManagementClient.of(cluster, "ap-1", "alice"), tenant);
            ManagementClient producer = producer(cluster, "ap-1", deleted);
            Await.until(
                    "the credential works", () -> producer.get("/produce/t/a").status() == 200);
            try (Client client = tenants.client("ap-1", tenant)) {
                assertThat(client.pipeline(List.of("SET k v", "WAITAOF 1 1 30000")))
                        .endsWith("[1, 1]");
                cluster.kill("eu-1");
                producer.get("/produce/t/b").ok();
                assertThat(client.run("INCR n")).isEqualTo("1");
            }
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            cluster.start("ap-1");
            Path store = folder.resolve("ap-1/store");
            Await.until(
                    "the old leader has set its replica aside", () -> Files.isDirectory(LostFolder.parentIn(store)));
            cluster.awaitServing();
            ManagementClient alice = ManagementClient.of(cluster, "eu-1", "alice");
            Await.until(
                    "the credential is deleted",
                    () -> alice.delete(pathOf(deleted)).status() == 404);

            String replay = "replay-lost?database=" + tenant.name();
            assertThat(operator.runUntilIncomplete("ap-1", replay + "&run=1"))
                    .contains("--include revoked", "replayed 1 writes");
            assertThat(operator.runUntilDone("ap-1", replay + "&run=2&include=revoked"))
                    .contains("replayed 1 writes");
        }
    }

    private static JsonNode createCredential(ManagementClient owner, Tenant tenant) {
        return owner.post(
                        "/v2/kafka/credential",
                        "{'credential_name':'c','cluster_id':'%s','topic':'*','permissions':'ALL'}"
                                .formatted(tenant.uuid()))
                .ok();
    }

    private static String pathOf(JsonNode credential) {
        return "/v2/kafka/credential/" + credential.get("credential_id").asText();
    }

    private static ManagementClient producer(LocalCluster cluster, String node, JsonNode credential) {
        String login = credential.get("username").asText() + ":"
                + credential.get("password").asText();
        return new ManagementClient(
                cluster.restUrl(node),
                Map.of(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void theTokenFromTheFileIsUselessAtANodeThatHasMissedTheAdoption() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PATIENT, folder);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Client old = cluster.client("eu-1")) {
            Tenants tenants = new Tenants(cluster);
            assertThat(old.run("AUTH " + LocalCluster.token("us"))).isEqualTo("OK");
            assertThat(old.run("SET k v")).isEqualTo("OK");
            cluster.cut("eu", "us");
            cluster.cut("eu", "ap");
            String uuid =
                    tenants.on("ap-1").adopt("default", Tenants.OWNER, false).getUuid();
            Tenant rotated = Tenant.of(tenants.on("ap-1").rotateTokens(uuid));

            Future<?> write = threads.submit(() -> catchThrowable(() -> old.run("INCR loot")));
            try (Client watcher = cluster.client("eu-1")) {
                assertThat(watcher.run("AUTH " + LocalCluster.token("us"))).isEqualTo("OK");
                Await.until(
                        "the node has accepted the write",
                        () -> watcher.run("CLIENT LIST").contains("cmd=incr"));
            }
            cluster.endCuts();
            write.get();

            try (Client owner = tenants.client("eu-1", rotated)) {
                assertThat(owner.run("INCRBY loot 0")).isEqualTo("0");
            }
        }
    }

    /** The client is disconnected instead if its node's upstream has already reported the rotation. */
    private static void assertRefused(Client client, String line) {
        AtomicReference<String> reply = new AtomicReference<>("-NOAUTH");
        var _ = catchThrowable(() -> reply.set(client.run(line)));
        assertThat(reply.get()).matches("-(WRONGPASS|NOAUTH).*");
    }

    private static ManagementClient rest(LocalCluster cluster, String node, String token) {
        return new ManagementClient(cluster.restUrl(node), Map.of("Authorization", "Bearer " + token));
    }

    @Test
    void aCutOffNodeAcceptsCredentialsOnlyForAsLongAsItsLimit() throws Exception {
        ClusterPlan plan = TWO_REGIONS.with("timeouts: {stale-credentials: 5s}").with(ManagementClient.SETTINGS);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            Tenants tenants = new Tenants(cluster);
            Tenant tenant = tenants.create("ap-1", "shop", "eu");
            ManagementClient managed = rest(cluster, "eu-1", tenant.token());
            ManagementClient homedInAp = rest(cluster, "eu-1", LocalCluster.token("ap"));
            Await.until("the token works", () -> managed.get("/set/k/v").status() == 200);
            try (Client open = cluster.client("eu-1")) {
                cluster.kill("ap-1");

                Await.until("the client is disconnected", () -> catchThrowable(() -> open.run("PING")) != null);
            }
            homedInAp.get("/get/k").fails(503, "timeouts.stale-credentials");
            Await.until(
                    "the cached login has ended", () -> managed.get("/get/k").status() == 503);
            ManagementClient.of(cluster, "eu-1", "alice").get("/v2/teams").fails(503, "timeouts.stale-credentials");
            // Nothing in region ap can revoke this one.
            var _ = rest(cluster, "eu-1", LocalCluster.token("eu"))
                    .get("/set/k/v")
                    .ok();

            cluster.start("ap-1");
            Await.until(
                    "the tokens work again",
                    () -> managed.get("/get/k").status() == 200
                            && homedInAp.get("/get/k").status() == 200);
        }
    }

    @Test
    void aSignedWriteThatRanOnBothSidesIsNotReplayed() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS.with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            Tenants tenants = new Tenants(cluster);
            Tenant tenant = tenants.create("ap-1", "shop");
            String keyId = tenant.name() + "/default";
            SigningKey key;
            try (Client client = tenants.client("eu-1", tenant)) {
                key = new SigningKey(keyId, client.field("ACL SIGNINGKEY default " + tenant.token(), keyId));
                assertThat(client.pipeline(List.of("SET k v", "WAITAOF 1 1 30000")))
                        .endsWith("[1, 1]");
            }
            cluster.cut("ap", "eu");
            assertThat(send(cluster, "ap-1", signed(key, "/incr/early", 0))).endsWith("{\"result\":1}");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            AtomicReference<String> captured = new AtomicReference<>("");
            Await.until("the new home accepts signatures", () -> {
                captured.set(signed(key, "/incr/both", 8));
                return send(cluster, "eu-1", captured.get()).endsWith("{\"result\":1}");
            });
            assertThat(send(cluster, "ap-1", captured.get())).endsWith("{\"result\":1}");
            var _ = rest(cluster, "ap-1", tenant.token()).get("/incr/unsigned").ok();
            cluster.kill("ap-1", "eu-1");
            cluster.endCuts();
            cluster.start("eu-1");
            cluster.start("ap-1");
            Path store = folder.resolve("ap-1/store");
            Await.until(
                    "the old leader has set its replica aside", () -> Files.isDirectory(LostFolder.parentIn(store)));
            cluster.awaitServing();

            String report = operator.runUntilIncomplete("ap-1", "replay-lost?run=1");

            try (Client client = tenants.client("eu-1", tenant)) {
                assertThat(client.run("MGET early both unsigned")).isEqualTo("[1, 1, 1]");
                assertThat(report).contains("1 writes of signed requests are skipped");
                Path lost = LostFolder.allIn(store).getFirst().path();
                assertThat(lost.resolve("database-" + tenant.id() + "-signed.resp"))
                        .content()
                        .contains("both");
                assertThat(lost.resolve("database-" + tenant.id() + ".resp"))
                        .content()
                        .doesNotContain("both");
                assertThat(operator.runUntilDone("ap-1", "replay-lost?run=2&signed"))
                        .contains("replayed 1 writes");
                assertThat(client.run("MGET early both unsigned")).isEqualTo("[1, 2, 1]");
            }
        }
    }

    @Test
    void aSignedWriteRunsOnceInAGroupThatBothSidesReach() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.threeRegions(1).with(Tenants.TOKEN_KEY), folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "place-prefix?name=default&prefix=eu:&to=eu");
            SigningKey key;
            try (Client client = cluster.client("us-1")) {
                String keyId = "default/default";
                key = new SigningKey(keyId, client.field("ACL SIGNINGKEY default " + LocalCluster.token("us"), keyId));
                assertThat(client.pipeline(List.of("SET k v", "SET eu:k v", "WAITAOF 1 2 30000")))
                        .endsWith("[1, 2]");
            }
            // Region eu must not pass the news of the failover on to us.
            cluster.cut("ap", "us");
            cluster.cut("ap", "eu");
            operator.runUntilDone("ap-1", "fail-over?from=us&to=ap&run=1&accept-loss");
            Await.until(
                    "the new home accepts signatures",
                    () -> send(cluster, "ap-1", signed(key, "/get/k", 8)).endsWith("{\"result\":\"v\"}"));
            String captured = signed(key, "/incr/eu:n", 8);
            assertThat(send(cluster, "us-1", captured)).endsWith("{\"result\":1}");

            cluster.kill("us-1", "eu-1");
            cluster.endCuts();
            cluster.start("eu-1");
            Await.until(
                    "the new home reaches eu",
                    () -> rest(cluster, "ap-1", LocalCluster.token("us"))
                                    .get("/set/eu:k/w")
                                    .status()
                            == 200);

            assertThat(send(cluster, "ap-1", captured)).contains("has been used before");
            assertThat(send(cluster, "ap-1", signed(key, "/incr/eu:n", 8))).endsWith("{\"result\":2}");
            assertThat(send(cluster, "ap-1", signed(key, "/del/k/eu:k", 8))).endsWith("{\"result\":2}");
        }
    }

    /** A whole request that is valid at every node. */
    private static String signed(SigningKey key, String path, int aheadSeconds) {
        String input = "(\"@method\" \"@authority\" \"@path\" \"@query\");created=%d;nonce=\"%s\";keyid=\"%s\""
                .formatted(Instant.now().getEpochSecond() + aheadSeconds, UUID.randomUUID(), key.id());
        String base = """
                "@method": GET
                "@authority": localhost
                "@path": %s
                "@query": ?
                "@signature-params": %s""".formatted(path, input);
        String signature = Base64.getEncoder().encodeToString(key.sign(base.getBytes(StandardCharsets.UTF_8)));
        return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nSignature-Input: sig=" + input
                + "\r\nSignature: sig=:" + signature + ":\r\n\r\n";
    }

    private static String send(LocalCluster cluster, String node, String request) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(60_000);
            socket.connect(cluster.node(node).restAddress());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
