// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Program;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** GraphQL clients in the home region and in a remote one. */
@Tag("long")
final class GraphqlClusterIT {
    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "").withRoundTripMillis(10));

    private final LocalCluster cluster = CLUSTER.get();

    @Test
    void clientsFromNpmWork() {
        Program.requireNode()
                .runChecks(
                        "js/graphql.mjs",
                        10,
                        Map.of(
                                "HOME_URL", cluster.restUrl("us-1"),
                                "FAR_URL", cluster.restUrl("eu-1"),
                                "TOKEN", LocalCluster.token("us"),
                                "READER_TOKEN", LocalCluster.token("us") + "-reader"));
    }
}
