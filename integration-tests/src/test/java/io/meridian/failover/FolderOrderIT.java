// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Region ap loses writes to the same key in three failovers. */
@Tag("long")
final class FolderOrderIT {
    @TempDir
    private Path folder;

    @Test
    void foldersAreReplayedInTheOrderOfTheirWrites() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            Path store = folder.resolve("ap-1/store");
            List<LostFolder> lost = new ArrayList<>();
            for (String value : List.of("a", "b", "c")) {
                operator.runUntilDone("ap-1", "switch-over?group=ap/0&to=ap&run=back-" + value);
                loseWrite(cluster, operator, "RPUSH l " + value);
                LostFolder.allIn(store).stream()
                        .filter(one -> !lost.contains(one))
                        .forEach(lost::add);
            }
            assertThat(lost).hasSize(3);
            // As if the node had saved the newest writes first.
            Files.setLastModifiedTime(lost.get(2).path().resolve("writes"), FileTime.fromMillis(0));

            assertThat(operator.runUntilIncomplete(
                            "ap-1", replay("&folder=" + lost.get(1).name())))
                    .contains("--include after-pending", "replayed 0 writes");

            // As if another node had the oldest folder, and returned last.
            Path away = Files.move(lost.getFirst().path(), folder.resolve("away"));
            assertThat(operator.runUntilDone("ap-1", replay(""))).contains("replayed 2 writes");
            Files.move(away, lost.getFirst().path());
            assertThat(operator.runUntilIncomplete("ap-1", replay("")))
                    .contains("--include before-replayed", "may overwrite them", "replayed 0 writes");
            try (Client client = cluster.client("eu-1")) {
                assertThat(client.run("LRANGE l 0 -1")).isEqualTo("[b, c]");
            }
            operator.runUntilDone("ap-1", replay("&database=default&include=before-replayed"));
            try (Client client = cluster.client("eu-1")) {
                assertThat(client.run("LRANGE l 0 -1")).isEqualTo("[b, c, a]");
            }
        }
    }

    private static void loseWrite(LocalCluster cluster, Operator operator, String line) throws Exception {
        try (Client client = cluster.client("ap-1")) {
            assertThat(client.pipeline(List.of("SET last v", "WAITAOF 1 1 30000")))
                    .endsWith("[1, 1]");
            cluster.kill("eu-1");
            assertThat(client.run(line)).isEqualTo("1");
        }
        cluster.kill("ap-1");
        cluster.start("eu-1");
        operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&accept-loss&run=" + UUID.randomUUID());
        long epoch = cluster.replica("eu-1", "ap").epoch();
        cluster.start("ap-1");
        Await.until(
                "the old leader has a new copy",
                () -> cluster.isServing("ap-1") && cluster.replica("ap-1", "ap").epoch() == epoch);
        cluster.awaitServing();
    }

    private static String replay(String options) {
        return "replay-lost?run=" + UUID.randomUUID() + options;
    }
}
