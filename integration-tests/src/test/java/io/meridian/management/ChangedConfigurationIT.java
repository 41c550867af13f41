// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.management.identity.Invitations;
import io.meridian.server.node.StartException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that restarts with other operators, or with other sign-in rules. */
@Tag("long")
final class ChangedConfigurationIT {
    private static final ClusterPlan PLAN =
            new ClusterPlan(List.of("us", "eu"), 1, 0, "").with(ManagementClient.SETTINGS);

    @TempDir
    private Path folder;

    private static void restartWith(LocalCluster cluster, String old, String replacement) throws StartException {
        cluster.stop("eu-1");
        cluster.editConfiguration("eu-1", yaml -> yaml.replace(old, replacement));
        cluster.start("eu-1");
        cluster.awaitServing();
    }

    @Test
    void aRemovedOperatorsInvitationsNeitherCountNorTakeUpRoom() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder)) {
            ManagementClient root = ManagementClient.of(cluster, "eu-1", "root");
            root.create("first", ",'read_regions':['eu']");
            for (int i = 0; i < Invitations.OPEN_MAX; i++) {
                var _ = root.post("/v2/invitation", "{'email':'dan" + i + "@example.com'}")
                        .ok();
            }
            assertThat(root.get("/v2/invitations").ok()).hasSize(Invitations.OPEN_MAX);

            restartWith(cluster, "root: {token: root-key", "successor: {token: successor-key");

            ManagementClient successor = ManagementClient.of(cluster, "eu-1", "successor");
            assertThat(successor.get("/v2/invitations").ok()).isEmpty();
            var _ = successor
                    .post("/v2/invitation", "{'email':'eve@example.com'}")
                    .ok();
        }
    }

    @Test
    void theDoctorNamesTheNodesWithOtherSignInRules() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster, "root-key")) {
            assertThat(operator.post("us-1", "doctor").body())
                    .contains("2 of 2 nodes")
                    .doesNotContain("sign-in-differs");

            restartWith(
                    cluster,
                    "  token-key:",
                    "  sign-in: {issuer: 'https://login.example', client-id: meridian}\n  token-key:");

            assertThat(operator.post("us-1", "doctor").body()).contains("sign-in-differs", "none on us-1");
        }
    }
}
