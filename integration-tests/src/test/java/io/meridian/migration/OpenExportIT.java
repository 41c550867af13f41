// SPDX-License-Identifier: Apache-2.0
package io.meridian.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests export from a node with an unauthenticated admin port and an anonymous database. */
final class OpenExportIT {
    @Test
    void exportIsRefusedOnceTheDefaultUserHasAPassword(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with("anonymous-database: default");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1")) {
            assertThat(operator.post("us-1", "export?dry-run").body()).startsWith("would export");

            assertThat(client.run("ACL SETUSER default resetpass >set-later")).isEqualTo("OK");

            assertThat(operator.refusal("us-1", "export?dry-run")).contains("needs a token");
            assertThat(operator.refusal("us-1", "export-piece?run=open&piece=0"))
                    .contains("needs a token");
        }
    }
}
