// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.testing.Batches;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Diagnostic commands and operations must respond while a replica is broken, since that is when operators need them.
 */
@Timeout(120)
@Tag("long")
final class BrokenReplicaIT {
    private static final ClusterPlan PLAN = ClusterPlan.threeRegions(1).with("timeouts: {request: 1s}");

    /** Commands that an operator might use. The blocking ones have a short timeout. */
    private static final List<String> COMMANDS = List.of(
            "PING",
            "INFO everything",
            "CLIENT LIST",
            "CLIENT INFO",
            "CONFIG GET *",
            "CONFIG RESETSTAT",
            "COMMAND COUNT",
            "ROLE",
            "TIME",
            "WAIT 1 100",
            "DBSIZE",
            "SCAN 0",
            "WATCH k",
            "UNWATCH",
            "MERIDIAN CONSISTENCY",
            "MERIDIAN TOKEN",
            "MERIDIAN LAST",
            "MERIDIAN DIGEST");

    private static final List<String> PAGES =
            List.of("/livez", "/readyz", "/readyz?sync&timeout=100ms", "/metrics", "/nothing");

    private static final String EXPORT = "export?database=default&dry-run";
    private static final String EXPORT_CHUNK = "export-piece?database=default&run=3&piece=0";

    /** Operations that finish even when the replica is broken. */
    private static final List<String> OPERATIONS = List.of(
            "topology",
            "databases",
            "databases?replicas",
            "replicas",
            "doctor",
            "backups",
            "verify?run=1",
            "backup?run=2",
            EXPORT,
            EXPORT_CHUNK,
            "hand-over",
            "balance?dry-run",
            "switch-over?from=us&to=eu&dry-run",
            "fail-over?from=us&to=eu&dry-run");

    @TempDir
    private Path folder;

    @Test
    void everyRequestIsAnsweredAfterAReplicaStopsInsideAnEntry() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(withBackupsAndExports(PLAN), folder)) {
            cluster.awaitLeader("us");
            stopInsideAnEntry(cluster.replica("us-1", "us"));
            Await.until(
                    "the replica has stopped",
                    () -> cluster.replica("us-1", "us").status().problem().isPresent());

            Map<String, String> responses = responses(cluster);

            assertThat(responses.get("MERIDIAN DIGEST"))
                    .contains("[us/0, ", "-ERR no digest, the replica has stopped: entry ")
                    .containsPattern("\\[eu/0, [0-9]+, [0-9a-f]{32}]");
            assertThat(responses.get("/livez")).startsWith("503 ").contains("[-]group us/0 entry ");
            assertThat(responses.get("/readyz?sync&timeout=100ms"))
                    .startsWith("503 [-]sync the replica of group us/0 has stopped");
            assertThat(responses.get("DBSIZE")).startsWith("-CLUSTERDOWN ");
            assertThat(responses.get("doctor")).contains("replica-stopped");
            assertThat(responses.get("verify?run=1")).containsPattern("us/0 +us-1 .* not compared");
            assertThat(List.of(responses.get(EXPORT), responses.get(EXPORT_CHUNK)))
                    .allSatisfy(answer ->
                            assertThat(answer).startsWith("409 this node has no serving replica of database"));
        }
    }

    @Test
    void everyRequestIsAnsweredWhileAReplicaHasNeverCaughtUp() throws Exception {
        ClusterPlan three = ClusterPlan.oneRegion(3).with("timeouts: {request: 1s}");
        try (LocalCluster cluster = LocalCluster.start(withBackupsAndExports(three), folder, List.of("us-1"))) {
            Map<String, String> responses = responses(cluster);

            assertThat(responses.get("DBSIZE"))
                    .startsWith("-CLUSTERDOWN ")
                    .endsWith(" (this node is waiting to bootstrap until these nodes have been seen: us-2, us-3)");
            assertThat(responses.get("MERIDIAN DIGEST")).containsPattern("\\[us/0, 0, [0-9a-f]{32}]");
            assertThat(responses.get("/livez")).startsWith("200 ");
            assertThat(responses.get("/readyz")).startsWith("503 ").contains("[-]group us/0 is waiting to bootstrap");
            assertThat(responses.get("backup?run=2")).contains("is not catching up with a leader");
            assertThat(responses.get("replace-node")).startsWith("202 ").contains("waiting for a leader");
        }
    }

    private ClusterPlan withBackupsAndExports(ClusterPlan plan) throws IOException {
        return plan.with("backup: {folder: " + Files.createDirectory(folder.resolve("saved")) + "}")
                .with("anonymous-database: default");
    }

    /** Submits a read in a batch of writes. No router does that, and a replica that applies it must stop. */
    private static void stopInsideAnEntry(Replica leader) {
        CommandBatch batch = new CommandBatch(1, 1);
        Batches.write(batch, 0, 0, Args.of("SET", "k", "v"));
        Batches.write(batch, 0, 0, Args.of("GET", "k"));
        leader.submit(batch, new CommandBatch.Completion() {
            @Override
            public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {}

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {}
        });
    }

    /**
     * Collects the responses of us-1 to every command, page and operation.
     *
     * <p>The commands share one connection, so one that blocked its event loop would block the rest.
     */
    private static Map<String, String> responses(LocalCluster cluster) throws IOException, InterruptedException {
        Map<String, String> responses = new TreeMap<>();
        try (Client client = cluster.client("us-1");
                Operator operator = new Operator(cluster);
                HttpClient http = HttpClient.newHttpClient()) {
            for (String command : COMMANDS) {
                responses.put(command, client.run(command));
            }
            for (String page : PAGES) {
                HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.adminUrl("us-1") + page))
                        .timeout(Duration.ofSeconds(20))
                        .build();
                HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
                responses.put(page, response.statusCode() + " " + response.body());
            }
            for (String operation : OPERATIONS) {
                Await.until(() -> operation + " finishes; last response: " + responses.get(operation), () -> {
                    String answer = post(operator, operation);
                    responses.put(operation, answer);
                    return !answer.startsWith("202 ");
                });
                assertThat(responses.get(operation)).as(operation).containsPattern("^(200|409|422|424) ");
            }
            // This operation never finishes: it waits as long as the group has no leader.
            responses.put("replace-node", post(operator, "replace-node?name=us-1&dry-run"));
        }
        return responses;
    }

    private static String post(Operator operator, String operation) {
        HttpResponse<String> answer = operator.post("us-1", operation);
        return answer.statusCode() + " " + answer.body();
    }
}
