// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.pathOf;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One account cannot use up the cluster's groups by choosing many combinations of regions. */
@Tag("long")
final class RegionLimitIT {
    private static final String CREATE = "/v2/redis/database";
    private static final String LIMIT = "management.per-owner.region-sets";

    @Test
    void onlyTheGroupsThatExistForOneAccountAloneCount(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.threeRegions(1)
                .with(ManagementClient.SETTINGS)
                .with("  per-owner: {region-sets: 1}")
                .with("placement: {empty-group-timeout: 10m}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            ManagementClient inEu = ManagementClient.of(cluster, "eu-1", "alice");
            JsonNode first = alice.create("first");
            JsonNode global = alice.create("global", ",'read_regions':['eu','ap']");
            String withEu = "{'name':'other','primary_region':'us','read_regions':['eu']}";

            inEu.post(CREATE, withEu).fails(409, LIMIT);
            inEu.send("PATCH", pathOf(global), "{'read_regions':['ap']}").fails(409, LIMIT);

            // The group outlasts its database, and a team has no allowance of its own.
            var _ = alice.delete(pathOf(first)).ok();
            inEu.post(CREATE, withEu).fails(409, LIMIT);
            String team = alice.post("/v2/team", "{'team_name':'blue'}")
                    .ok()
                    .get("team_id")
                    .asText();
            String toTeam =
                    "{'database_id':'%s','team_id':'%s'}".formatted(ManagementClient.idOf(alice.create("again")), team);
            var _ = alice.post("/v2/redis/move-to-team", toTeam).ok();
            inEu.post(CREATE, withEu).fails(409, LIMIT);

            // Others keep their own allowance, and a group that they use too is no longer charged.
            ManagementClient bob = alice.as("bob", "bob-key");
            var _ = bob.create("own", ",'read_regions':['ap']");
            var _ = bob.create("beside");
            var _ = inEu.create("other", ",'read_regions':['eu']");
            inEu.post(CREATE, "{'name':'third','primary_region':'eu'}").fails(409, LIMIT);
        }
    }
}
