// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class RestoredVotersIT {
    private static final GroupId GROUP = GroupId.parse("us/0");

    @TempDir
    private Path folder;

    @Test
    void nodeThatWasDownDuringASwitchoverBecomesAVoter() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                Operator operator = new Operator(cluster)) {
            Await.until("the cluster has bootstrapped", () -> Files.exists(folder.resolve("us-1/topology")));
            cluster.startNew(false, "eu-1", "eu-2", "eu-3");
            operator.runUntilDone(
                    "us-1",
                    "add-region?name=eu&node=eu-1=%s&node=eu-2=%s&node=eu-3=%s"
                            .formatted(cluster.peer("eu-1"), cluster.peer("eu-2"), cluster.peer("eu-3")));
            cluster.stop("eu-3");
            operator.runUntilDone("us-1", "switch-over?from=us&to=eu");
            assertThat(cluster.node("us-1").topology().group(GROUP).voters()).hasSize(2);

            cluster.start("eu-3");

            Await.until("the group has three voters", () -> {
                Topology now = cluster.node("us-1").topology();
                return now.group(GROUP).voters().size() == 3 && !now.isChanging();
            });
            // The group survives losing a node only if it has the third voter.
            cluster.kill("eu-1");
            try (Client client = cluster.client("us-1")) {
                Await.until(
                        "the group accepts writes", () -> client.run("SET k v").equals("OK"));
            }
        }
    }
}
