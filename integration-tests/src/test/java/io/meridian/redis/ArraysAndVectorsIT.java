// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real clients use arrays and vectors on a cluster. */
final class ArraysAndVectorsIT {
    @RegisterExtension
    private static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(3));

    private static final List<String> NODES = List.of("us-1", "us-2", "us-3");

    private final LocalCluster cluster = CLUSTER.get();

    @Test
    void valuesOutlastAChangeOfLeaderAndARestart() throws StartException {
        Await.until(
                "the group is at level 4",
                () -> cluster.replica(cluster.awaitLeader("us"), "us").featureLevel() >= 4);
        runRound(0);

        cluster.kill(cluster.awaitLeader("us"));
        runRound(1);

        NODES.stream().filter(cluster::isRunning).forEach(cluster::stop);
        for (String node : NODES) {
            cluster.start(node);
        }
        cluster.awaitServing();
        runRound(2);
    }

    private void runRound(int round) {
        String node = cluster.awaitLeader("us");
        Program.requireNode()
                .runChecks(
                        "js/arrays-and-vectors.mjs",
                        3,
                        Map.of(
                                "URL", cluster.restUrl(node),
                                "PORT", String.valueOf(cluster.resp(node).getPort()),
                                "TOKEN", LocalCluster.token("us"),
                                "ROUND", String.valueOf(round)));
    }
}
