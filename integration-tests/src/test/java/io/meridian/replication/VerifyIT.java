// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests replica verification across two regions, both on request and periodically. */
final class VerifyIT {
    private static final ClusterPlan PLAN = new ClusterPlan(List.of("us", "eu"), 1, 0, "");

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void verifyComparesEveryReplica() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            assertAllReplicasAreEqual(cluster);
        }
    }

    private void assertAllReplicasAreEqual(LocalCluster cluster) throws IOException {
        try (Client client = cluster.client("eu-1")) {
            assertThat(client.run("SET k v")).isEqualTo("OK");

            HttpResponse<String> all = verify(cluster.adminUrl("us-1"), "&json");

            assertThat(all.statusCode()).as(all.body()).isEqualTo(200);
            JsonNode replicas = new ObjectMapper().readTree(all.body());
            assertThat(replicas.findValuesAsText("verdict")).hasSize(4).containsOnly("equal");
            assertThat(replicas.findValuesAsText("group")).containsExactly("eu/0", "eu/0", "us/0", "us/0");
        }
    }

    @Test
    @Tag("long")
    void verifyListsEveryReplicaIncludingUnreachableOnes() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            assertAllReplicasAreEqual(cluster);

            cluster.kill("eu-1");
            HttpResponse<String> some = verify(cluster.adminUrl("us-1"), "");

            assertThat(some.statusCode()).isEqualTo(424);
            assertThat(some.body())
                    .containsPattern("\nus/0 +us-1 +[0-9]+ +[0-9a-f]{32} +not compared +-\n")
                    .containsPattern("\nus/0 +eu-1 +- +- +not compared +it does not answer");
        }
    }

    @Test
    @Tag("long")
    void leaderVerifiesItsGroupPeriodically() throws Exception {
        Pattern verified =
                Pattern.compile("meridian_group_verified_timestamp_seconds\\{[^}]*group=\"us/0\"[^}]*} [1-9]");
        try (LocalCluster cluster = LocalCluster.start(PLAN.with("raft: {verify-interval: 1s}"), folder)) {
            HttpRequest metrics = HttpRequest.newBuilder(URI.create(cluster.adminUrl("us-1") + "/metrics"))
                    .build();

            Await.until(
                    "the group is verified",
                    () -> verified.matcher(send(metrics).body()).find());

            assertThat(send(metrics).body())
                    .containsPattern("meridian_group_differing_replicas\\{[^}]*group=\"us/0\"[^}]*} 0");
        }
    }

    private HttpResponse<String> verify(String admin, String more) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(admin + "/verify?run=" + UUID.randomUUID() + more))
                .header("Authorization", "Bearer none")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        AtomicReference<HttpResponse<String>> response = new AtomicReference<>();
        Await.until(
                "the verification finishes",
                () -> response.updateAndGet(_ -> send(request)).statusCode() != 202);
        return response.get();
    }

    private HttpResponse<String> send(HttpRequest request) {
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
