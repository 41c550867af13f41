// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.router.acl.SigningKey;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** GraphQL with quotas, signatures, an unreachable leader and subscribers that do not read. */
@Tag("long")
final class GraphqlFaultsIT {
    private static final String TOKEN = LocalCluster.token("us");

    @TempDir
    private Path folder;

    @Test
    void eachFieldCountsAsOneCommand() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder, List.of())) {
            cluster.editConfiguration(
                    "us-1", yaml -> yaml.replace("    home: us\n", "    home: us\n    commands-per-day: 6\n"));
            cluster.ensureRunning("us-1");
            GraphqlClient graphql = GraphqlClient.of(cluster, "us-1", TOKEN);
            String three = "{ a: redisGet(key: `a`) b: redisGet(key: `b`) c: redisGet(key: `c`) __typename }";
            for (int i = 0; i < 2; i++) {
                assertThat(graphql.run(three).data()).hasSize(4);
            }
            Await.until("the quota is used up", () -> graphql.run(three).json().has("errors"));
            assertThat(graphql.run(three).json().at("/errors/0/message").asText())
                    .contains("max daily request limit");
        }
    }

    @Test
    void aSignedRequestRunsOnce() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(1).with(ManagementClient.SETTINGS), folder);
                Client resp = cluster.client("us-1")) {
            String keyId = "default/default";
            SigningKey key = new SigningKey(keyId, resp.field("ACL SIGNINGKEY default " + TOKEN, keyId));
            String body = GraphqlClient.body("mutation { n: redisIncr(key: `n`) }", "null");
            ManagementClient signed = signed(cluster.restUrl("us-1"), key, body);
            assertThat(signed.post("/graphql", body.replace("Incr", "Decr")).status())
                    .isEqualTo(401);
            assertThat(signed.post("/graphql", body).ok().at("/data/n").asInt()).isEqualTo(1);
            assertThat(signed.post("/graphql", body).status()).isEqualTo(401);
            assertThat(resp.run("GET n")).isEqualTo("1");
        }
    }

    private static ManagementClient signed(String url, SigningKey key, String body) throws Exception {
        Base64.Encoder base64 = Base64.getEncoder();
        String digest = "sha-256=:%s:"
                .formatted(base64.encodeToString(
                        MessageDigest.getInstance("SHA-256").digest(body.getBytes(UTF_8))));
        String input = GraphqlClient.quoted(
                "(`@method` `@authority` `@path` `@query` `content-digest`);created=%d;nonce=`only-once`;keyid=`%s`"
                        .formatted(Instant.now().getEpochSecond(), key.id()));
        String base = """
                "@method": POST
                "@authority": %s
                "@path": /graphql
                "@query": ?
                "content-digest": %s
                "@signature-params": %s""".formatted(URI.create(url).getAuthority(), digest, input);
        String signature = "sig=:" + base64.encodeToString(key.sign(base.getBytes(UTF_8))) + ":";
        return new ManagementClient(
                url, Map.of("Content-Digest", digest, "Signature-Input", "sig=" + input, "Signature", signature));
    }

    @Test
    void aWriteWithoutAnAnswerHasAnUnknownOutcome() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 10, "timeouts: {request: 2s}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            GraphqlClient far = GraphqlClient.of(cluster, "eu-1", TOKEN);
            Await.until(
                    "a write is forwarded",
                    () -> !far.run("mutation { redisSet(key: `k`, value: `v`) }")
                            .json()
                            .has("errors"));
            cluster.cut("us", "eu");
            JsonNode result = far.run("mutation { n: redisIncr(key: `n`) }").json();
            assertThat(result.at("/data/n").isNull()).isTrue();
            assertThat(result.at("/errors/0/extensions/outcome").asText())
                    .as("%s", result)
                    .isEqualTo("UNKNOWN");
            cluster.kill("us-1", "eu-1");
        }
    }

    /** Each alias makes an event of its own, so without a limit each subscriber would hold a copy of the message. */
    @Test
    void subscribersCannotMultiplyALargeMessage() throws Exception {
        int subscribers = 40;
        List<Socket> sockets = new ArrayList<>();
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(1).with("limits: {request-bytes: 16MiB}\n"), folder);
                Client resp = cluster.client("us-1")) {
            for (int i = 0; i < subscribers; i++) {
                sockets.add(subscribe(URI.create(cluster.restUrl("us-1")), "m" + i));
            }
            Await.until("all are subscribed", () -> resp.run("PUBSUB NUMSUB c").equals("[c, " + subscribers + "]"));
            assertThat(resp.run("PUBLISH c " + "x".repeat(10 << 20))).doesNotStartWith("-");
            Await.until(
                    "some are disconnected", () -> !resp.run("PUBSUB NUMSUB c").equals("[c, " + subscribers + "]"));
            List<String> starts = new ArrayList<>();
            for (Socket socket : sockets) {
                starts.add(new String(socket.getInputStream().readNBytes(1024), UTF_8));
            }
            assertThat(starts)
                    .anyMatch(start -> start.contains("{\"message\":\"xxx"))
                    .anyMatch(start -> start.contains("\"code\":\"BUSY\"") && start.contains("event: complete"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static Socket subscribe(URI url, String alias) throws IOException {
        String body =
                GraphqlClient.body("subscription { " + alias + ": redisSubscribe(channels: `c`) { message } }", "null");
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
        String head = "POST /graphql HTTP/1.1\r\nHost: test\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
                .formatted(TOKEN, body.length());
        socket.getOutputStream().write((head + body).getBytes(UTF_8));
        return socket;
    }
}
