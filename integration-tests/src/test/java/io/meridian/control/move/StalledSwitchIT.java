// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.failpoint.Failpoint;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a move from ap/0 to eu/0 whose target loses its majority just before the source stops serving the keys. */
@Tag("long")
final class StalledSwitchIT {
    private static final ClusterPlan PLAN = new ClusterPlan(List.of("ap", "eu"), 2, 0, "");
    private static final String PARAMETERS = "?pause-ms=2000&name=default&to=eu/0&run=1";

    @TempDir
    private Path folder;

    @Test
    void sourceServesAgainWhileTheTargetIsDownAndTheMoveFinishesLater() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            // The final round has nothing to copy for the prefix, but copies the users for the other keys.
            moveWithStall(cluster, operator, "place-prefix" + PARAMETERS + "&prefix=p:", "p:n");
            moveWithStall(cluster, operator, "move-database" + PARAMETERS, "n");
        }
    }

    private static void moveWithStall(LocalCluster cluster, Operator operator, String move, String key)
            throws Exception {
        assertThat(run(cluster, "INCR " + key)).isEqualTo("1");
        CompletableFuture<String> mover = new CompletableFuture<>();
        CompletableFuture<Long> revisionAtHold = new CompletableFuture<>();
        for (String node : PLAN.nodesOf("eu")) {
            cluster.node(node).store().failpoints().arm(Failpoint.MOVE_HOLDS_COMMANDS, () -> {
                if (mover.complete(node)) {
                    cluster.kill(otherVoter(node));
                    revisionAtHold.complete(ownership(cluster, node).revision());
                }
            });
        }
        Await.until("the switch starts", () -> {
            if (!mover.isDone()) {
                var _ = operator.post("ap-1", move);
            }
            return revisionAtHold.isDone();
        });

        Await.until("the source has released the keys and taken them back", () -> {
            KeyOwnership source = ownership(cluster, "ap-1");
            return source.revision() > revisionAtHold.join() + 1 && source.stage() == KeyOwnership.Stage.SETTLED;
        });
        assertThat(run(cluster, "INCR " + key)).isEqualTo("2");

        cluster.ensureRunning(otherVoter(mover.join()));
        assertThat(operator.runUntilDone("ap-1", move)).contains("eu/0");
        assertThat(run(cluster, "INCR " + key)).isEqualTo("3");
        assertThat(ownership(cluster, "ap-1").next().has("eu/0")).isTrue();
    }

    private static String otherVoter(String node) {
        return node.equals("eu-1") ? "eu-2" : "eu-1";
    }

    private static KeyOwnership ownership(LocalCluster cluster, String node) {
        return Objects.requireNonNull(cluster.replica(node, "ap").ownerships().get(0));
    }

    private static String run(LocalCluster cluster, String line) {
        try (Client client = cluster.client("ap-1")) {
            return client.run(line);
        }
    }
}
