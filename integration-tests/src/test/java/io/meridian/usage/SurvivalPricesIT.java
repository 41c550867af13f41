// SPDX-License-Identifier: Apache-2.0
package io.meridian.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every report of costs applies the factor for surviving a region. */
final class SurvivalPricesIT {
    /** Each request costs one unit before the factor. */
    private static final String PRICES = "billing: {per-100k-requests: 100000, region-survival-factor: 2.5}\n";

    @Test
    void theFactorOutlastsTheSettingAndTheDatabase(@TempDir Path folder) throws StartException {
        try (LocalCluster cluster =
                LocalCluster.start(ClusterPlan.threeRegions(1).with(PRICES + ManagementClient.SETTINGS), folder)) {
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            JsonNode database = alice.post(
                            "/v2/redis/database", "{'name':'shop','primary_region':'us','survive':'region'}")
                    .ok();
            String id = ManagementClient.idOf(database);
            String path = ManagementClient.pathOf(database);
            ManagementClient.rest(database, "rest_token", "['SET','k','v']").ok();

            alice.send("PATCH", path, "{'survive':'node'}").ok();
            Await.until(
                    "the change is complete",
                    () -> alice.get(path).ok().get("modifying_state").asText().isEmpty());

            Await.until("the statement has the cost", () -> {
                cluster.node("us-1").router().reportUsage();
                return alice.get("/v2/billing/statement")
                        .json()
                        .at("/cost/total")
                        .asText()
                        .equals("2.500000");
            });
            JsonNode usage = alice.get("/v2/redis/usage/" + id).ok();
            assertThat(usage.at("/prices/region_survival_factor").asText()).isEqualTo("2.5");
            assertThat(usage.get("days").findValuesAsText("total")).contains("2.500000");
            assertThat(alice.get("/v2/redis/stats/" + id)
                            .ok()
                            .get("total_monthly_billing")
                            .asDouble())
                    .isEqualTo(2.5);
            String bearer = "Bearer " + database.get("rest_token").asText();
            assertThat(Scraper.valueOf(new Scraper(cluster).get("us-1", bearer).body(), "cost"))
                    .isEqualTo(2.5);

            Await.until("the database is deleted", () -> alice.delete(path).status() == 200);

            assertThat(alice.get("/v2/billing/statement.csv").body())
                    .contains(",deleted,")
                    .endsWith(",2.500000\r\n");
        }
    }
}
