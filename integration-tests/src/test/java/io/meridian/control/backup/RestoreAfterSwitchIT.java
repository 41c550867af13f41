// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.server.CommandLines;
import io.meridian.testkit.Await;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a cluster whose database has moved from us to eu, while us still keeps the old keys. */
@Tag("long")
final class RestoreAfterSwitchIT {
    private static final String MOVE = "move-database?pause-ms=20000&name=default&to=eu/0&run=1";

    @TempDir
    private Path folder;

    @Test
    void theOldGroupNeverServesTheKeysAgain() throws Exception {
        Path saved = Files.createDirectory(folder.resolve("saved"));
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu", "west"), 1, 0, "")
                .with("timeouts: {request: 20s}")
                .with("backup: {archive-interval: 100ms, folder: " + saved + "}");
        moveAndWrite(plan);

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of())) {
            for (String node : plan.nodes()) {
                Path config = Files.writeString(folder.resolve(node + ".yaml"), cluster.configuration(node));
                assertThat(admin("restore --from-cluster test --config " + config))
                        .endsWith("status 0");
            }
            for (String node : plan.nodes()) {
                cluster.start(node);
            }
            Await.until(
                    "us/0 has loaded its state",
                    () -> cluster.isServing("us-1")
                            && !cluster.replica("us-1", "us").ownerships().isEmpty());

            assertThat(cluster.replica("us-1", "us").ownerships().values()).noneMatch(KeyOwnership::servesAny);
            cluster.awaitServing();
            assertThat(run(cluster, "APPEND k er")).isEqualTo("5");
            Await.until(
                    "the old keys are gone", () -> cluster.replica("us-1", "us").memoryBytes() == 0);
            assertThat(run(cluster, "GET k")).isEqualTo("newer");
        }
    }

    private void moveAndWrite(ClusterPlan plan) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"));
                Operator operator = new Operator(cluster)) {
            assertThat(run(cluster, "SET k stale")).isEqualTo("OK");
            operator.runUntilDone("us-1", "backup?run=first");
            // A move starts only while all regions run, and the old keys stay until all have the new copy.
            cluster.roundTripMillis(400);
            Await.until(
                    "the move is accepted", () -> operator.post("eu-1", MOVE).statusCode() == 202);
            Await.until(
                    "the move has started",
                    () -> cluster.node("eu-1").topology().move().isPresent());
            cluster.kill("west-1");
            cluster.roundTripMillis(0);
            Await.until(
                    "the move has ended",
                    () -> cluster.node("us-1").topology().record().getLayoutsCount() == 1
                            && cluster.node("us-1").topology().move().isEmpty());
            assertThat(run(cluster, "SET k new")).isEqualTo("OK");
            operator.runUntilDone("us-1", "backup?group=us/0&run=source");
            operator.runUntilDone("eu-1", "backup?group=eu/0&run=target");
            assertThat(cluster.replica("us-1", "us").ownerships().values())
                    .extracting(KeyOwnership::stage)
                    .containsExactly(KeyOwnership.Stage.LEFT);
        }
    }

    private static String run(LocalCluster cluster, String line) {
        try (Client client = cluster.client("us-1")) {
            return client.run(line);
        }
    }

    private static String admin(String line) {
        StringWriter output = new StringWriter();
        int status = CommandLines.run(List.of(("admin " + line).split(" ")), output);
        return output + "status " + status;
    }
}
