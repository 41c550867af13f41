// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.CommandGenerator;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.testing.differential.Families;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After random commands of every family, all replicas have the same state, however they obtained it. */
@Tag("long")
final class EqualReplicasIT {
    private static final int COMMANDS_EACH = 300;

    @TempDir
    private Path folder;

    @Test
    void leaderFollowerAndLearnersAreEqualAlsoAfterSnapshotAndReplay() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 2, 0, ""), folder);
                RespConnection client =
                        RespConnection.open("node", cluster.resp("us-1"), 3, "AUTH", LocalCluster.token("us"))) {
            Draw draw = new Draw(1);
            for (CommandGenerator family : families()) {
                client.send(Stream.generate(() -> family.next(draw))
                        .limit(COMMANDS_EACH)
                        .toList());
                awaitEqual(cluster, "after " + family.getClass().getSimpleName());
            }
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.replica("eu-1", "us").snapshot(saved::complete);
            assertThat(saved.get(1, TimeUnit.MINUTES)).isTrue();

            for (String learner : List.of("eu-1", "eu-2")) {
                cluster.kill(learner);
                cluster.ensureRunning(learner);
            }

            awaitEqual(cluster, "after a restart");
            assertThat(cluster.replica("eu-1", "us").counters().snapshotsLoaded())
                    .isPositive();
            assertThat(cluster.replica("eu-2", "us").counters().snapshotsLoaded())
                    .isZero();
        }
    }

    private static List<CommandGenerator> families() {
        CommandGenerator documents = draw -> CommandLine.split(draw.oneOf(
                        "JSON.SET d# $ [[#],[1,[#]]]",
                        "JSON.ARRAPPEND d# $..* # [#]",
                        "JSON.NUMINCRBY d# $..* 0.#",
                        "JSON.ARRPOP d# $[1]",
                        "JSON.DEL d# $..[2]")
                .replace("#", Integer.toString(draw.below(5))));
        return Stream.of(Families.ALL, Families.NEWER, List.of(documents))
                .flatMap(List::stream)
                .toList();
    }

    private static void awaitEqual(LocalCluster cluster, String when) {
        Await.until(
                "all replicas are equal " + when,
                () -> cluster.plan().nodes().stream()
                                .map(node -> cluster.replica(node, "us").digest())
                                .distinct()
                                .count()
                        == 1);
    }
}
