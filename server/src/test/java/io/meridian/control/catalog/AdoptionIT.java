// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static io.meridian.control.catalog.ManagedDatabasesIT.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.common.ControlException.Kind;
import io.meridian.server.node.StartException;
import io.meridian.server.testing.Client;
import io.meridian.server.testing.ClusterPlan;
import io.meridian.server.testing.LocalCluster;
import io.meridian.server.testing.Operator;
import io.meridian.server.testing.Tenants;
import io.meridian.server.testing.Tenants.Tenant;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adopts a configured database, and restarts its node with and without the database's entry. */
final class AdoptionIT {
    private static final String NODE = "us-1";
    private static final String FILE_TOKEN = LocalCluster.token("us");

    @TempDir
    private Path folder;

    private static void restart(LocalCluster cluster) throws StartException {
        cluster.stop(NODE);
        cluster.ensureRunning(NODE);
    }

    @Test
    void theRecordWinsOverTheFile() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(Tenants.TOKEN_KEY), folder)) {
            Tenants tenants = new Tenants(cluster);
            String uuid = tenants.on(NODE).listConfigured().getFirst().getUuid();
            try (Client client = cluster.client(NODE);
                    Operator operator = new Operator(cluster)) {
                assertThat(client.run("SET k kept")).isEqualTo("OK");
                assertFails(
                        Kind.CONFLICT,
                        "admin adopt-database default",
                        () -> tenants.on(NODE).delete(uuid));
                operator.runUntilDone(NODE, "adopt-database?name=default&owner=ops&dry-run");
                assertThat(operator.runUntilDone(NODE, "databases")).doesNotContain("OWNER");

                operator.runUntilDone(NODE, "adopt-database?name=default&owner=ops");

                assertThat(operator.runUntilDone(NODE, "adopt-database?name=default&owner=ops"))
                        .contains(uuid, "ops");
                assertThat(operator.runUntilDone(NODE, "databases")).containsPattern("default .* active +ops +default");
                assertThat(operator.refusal(NODE, "adopt-database?name=default&owner=thief"))
                        .contains("belongs to ops");
                assertThat(operator.refusal(NODE, "adopt-database?name=nothing&owner=ops"))
                        .contains("no such database");
                assertThat(client.run("GET k")).isEqualTo("kept");
                assertThat(client.run("CONFIG SET maxclients 1")).contains("ERR");
                assertThat(client.run("INFO everything")).doesNotContain("cmdstat_");
                assertThat(client.run("LATENCY HISTOGRAM")).doesNotContain("calls");
            }
            assertThat(tenants.on(NODE)
                            .tokensOf(tenants.list(NODE, "ops").getFirst())
                            .byUser())
                    .isEmpty();
            Tenant rotated = Tenant.of(tenants.on(NODE).rotateTokens(uuid));

            restart(cluster);
            assertThat(tenants.knowsToken(NODE, FILE_TOKEN)).isFalse();

            cluster.editConfiguration(NODE, yaml -> yaml.replaceAll("(?s)databases:.*management:", "management:"));
            restart(cluster);
            try (Client client = tenants.client(NODE, rotated)) {
                assertThat(client.run("GET k")).isEqualTo("kept");
            }
            tenants.on(NODE).delete(uuid);

            cluster.editConfiguration(NODE, UnaryOperator.identity());
            restart(cluster);
            assertThat(cluster.node(NODE).router().catalog().databases()).isEmpty();
            assertFails(
                    Kind.CONFLICT, "has been deleted", () -> tenants.on(NODE).adopt("default", "ops", false));
            try (Operator operator = new Operator(cluster)) {
                for (String listing : List.of("databases", "databases?replicas", "topology")) {
                    assertThat(operator.runUntilDone(NODE, listing)).doesNotContain("default");
                }
            }
        }
    }
}
