// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays requests, signed by the example's code, at other nodes and after a crash of all nodes. */
@Tag("long")
final class SignedRequestsIT {
    private static final Path EXAMPLES = SourceTree.ROOT.resolve("examples");
    private static final String SECRET = "management: {token-key: " + "s".repeat(32) + "}\n";

    /** Prints the head of a signed request. All nodes get the same Host, as behind a load balancer. */
    private static final String SIGN = """
        const { sign } = await import(process.env.MODULE);
        const { PATH_TO_SIGN: path, KEY: key } = process.env;
        const signed = await sign(new Request("http://db.example" + path), "default/default", key);
        const headers = [...signed.headers].map(([name, value]) => `${name}: ${value}\\r\\n`).join("");
        process.stdout.write(`GET ${path} HTTP/1.1\\r\\nHost: db.example\\r\\nConnection: close\\r\\n${headers}\\r\\n`);
        """;

    private final Program node = Program.requireNode(EXAMPLES);

    private String signed(LocalCluster cluster, String path) {
        String module = EXAMPLES.resolve("signed-requests/sign.js").toUri().toString();
        try (Client client = cluster.client("us-1")) {
            String key = client.field("ACL SIGNINGKEY default " + LocalCluster.token("us"), "default/default");
            Program.Result result =
                    node.run(Map.of("MODULE", module, "PATH_TO_SIGN", path, "KEY", key), SIGN, "--input-type=module");
            assertThat(result.status()).as(result.output()).isZero();
            return result.output();
        }
    }

    /** Sends a request until the node can decide. */
    private static String send(LocalCluster cluster, String name, String request) {
        URI url = URI.create(cluster.restUrl(name));
        AtomicReference<String> response = new AtomicReference<>("");
        Await.until(() -> name + " decides: " + response.get(), () -> {
            try (Socket socket = new Socket(url.getHost(), url.getPort())) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write(request.getBytes(ISO_8859_1));
                response.set(new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
                return !response.get().startsWith("HTTP/1.1 503");
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        return response.get();
    }

    @Test
    void aRequestRunsOnceInTheWholeClusterEvenAcrossACrash(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 3, 10, SECRET);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            String write = signed(cluster, "/incr/n");
            List<CompletableFuture<String>> race = plan.nodes().stream()
                    .map(name -> CompletableFuture.supplyAsync(
                            () -> send(cluster, name, write),
                            task -> Thread.ofVirtual().start(task)))
                    .toList();
            assertThat(race.stream().map(CompletableFuture::join).filter(response -> !response.contains("used before")))
                    .singleElement()
                    .asString()
                    .endsWith("{\"result\":1}");
            String read = signed(cluster, "/ping");
            assertThat(send(cluster, "eu-1", read)).contains("PONG");

            cluster.kill(plan.nodes().toArray(String[]::new));
            for (String name : plan.nodes()) {
                cluster.start(name);
            }
            cluster.awaitServing();

            // On an overloaded machine the signatures may have expired meanwhile.
            for (String name : plan.nodes()) {
                assertThat(send(cluster, name, write)).containsAnyOf("used before", "within 60 seconds");
                assertThat(send(cluster, name, read)).containsAnyOf("used before", "within 60 seconds");
            }
            assertThat(send(cluster, "eu-2", signed(cluster, "/incr/n"))).endsWith("{\"result\":2}");
        }
    }

    @Test
    void aGroupBelowLevel3RunsNoSignedRequest(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with(SECRET + "raft: {level-max: 2}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client client = cluster.client("us-1")) {
            assertThat(send(cluster, "us-1", signed(cluster, "/incr/n"))).contains("needs feature level 3");
            assertThat(client.run("GET n")).isEqualTo("(nil)");
        }
    }
}
