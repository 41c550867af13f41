// SPDX-License-Identifier: Apache-2.0
package io.meridian.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.server.node.StartException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database's metrics in a cluster that has a wildcard domain. */
final class ScrapeEndpointIT {
    @Test
    void scrapesObeyTheEndpointButNeedNoSignature(@TempDir Path folder) throws IOException, StartException {
        try (LocalCluster cluster =
                LocalCluster.start(ClusterPlan.oneRegion(1).with("management: {domain: db.test}"), folder)) {
            Tenant tenant = new Tenants(cluster)
                    .create("us-1", Tenants.draft("shop", "us").setRequiresSignature(true));
            String bearer = "Bearer " + tenant.token();

            assertThat(new Scraper(cluster).statusAt("us-1", tenant.name() + ".db.test", bearer))
                    .isEqualTo(200);
            assertThat(new Scraper(cluster).statusAt("us-1", "other.db.test", bearer))
                    .isEqualTo(401);
        }
    }
}
