// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.proto.DatabaseRecord;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An edge in front of a database that survives a region. */
@Tag("long")
final class EdgeSurvivalIT {
    @Test
    void anEdgeContinuesThroughAnotherRegionWhenTheHomeIsLost(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.threeRegions(1), folder);
                EdgeFixture fixture = EdgeFixture.start(cluster.resp("us-1"), cluster.resp("eu-1"))) {
            DatabaseRecord.Builder draft = Placements.draft("shop", "us", "eu", "ap");
            draft.getPlacementBuilder().setSurvivesRegion(true);
            Tenants tenants = new Tenants(cluster);
            Tenants.Tenant shop = tenants.create("us-1", draft);
            RawHttp edge = new RawHttp(fixture.restUrl(), shop.token());
            assertThat(edge.get("/incr/n").body()).isEqualTo("{\"result\":1}");
            Await.until("the edge has read it", () -> edge.get("/get/n").body().equals("{\"result\":\"1\"}"));

            cluster.kill("us-1");
            Await.until("the edge takes writes", () -> edge.get("/set/k/v").status() == 200);
            try (Client elsewhere = tenants.client("ap-1", shop)) {
                assertThat(elsewhere.run("INCR n")).isEqualTo("2");
            }

            Await.until(
                    "its cache is invalidated", () -> edge.get("/get/n").body().equals("{\"result\":\"2\"}"));
        }
    }
}
