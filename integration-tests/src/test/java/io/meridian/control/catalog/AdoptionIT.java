// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static io.meridian.control.catalog.ManagedDatabasesIT.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.server.CommandLines;
import io.meridian.server.node.StartException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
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
    @Tag("long")
    void theOwnerMustExistAndGetsTheNewTokenOfEveryUser() throws Exception {
        String accounts = """
                management:
                  accounts:
                    alice: {key: alice-key, email: alice@example.com}
                    bob: {key: bob-key}
                  token-key: a-key-for-tests-0123456789-0123456789""";
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).with(accounts), folder);
                Operator operator = new Operator(cluster)) {
            assertThat(operator.refusal(NODE, "adopt-database?name=default&owner=alicia&dry-run"))
                    .contains("no such account", "alice, bob", "--allow-unknown-owner");
            assertThat(operator.refusal(NODE, "adopt-database?name=default&owner=team:none"))
                    .contains("no such team");

            operator.runUntilDone(NODE, "adopt-database?name=default&owner=alice@example.com");

            ManagementClient alice = ManagementClient.of(cluster, NODE, "alice");
            String id =
                    ManagementClient.idOf(alice.get("/v2/redis/databases").ok().get(0));
            String token = alice.post("/v2/redis/reset-password/" + id, "")
                    .ok()
                    .at("/user_tokens/reader")
                    .asText();
            try (Client client = Client.open(NODE, cluster.resp(NODE), 3, "reader", token)) {
                assertThat(client.run("DBSIZE")).contains("0");
                assertThat(client.run("QUEUE.INFO")).contains("NOPERM");
            }
            String key = alice.post("/v2/api-key", "{'name':'reader','read_only':true}")
                    .ok()
                    .get("api_key")
                    .asText();
            ManagementClient reader = alice.with("Authorization", "Bearer " + key);
            reader.get("/v2/redis/database/" + id + "/qstash/v2/dlq").ok();
            reader.get("/v2/redis/database/" + id + "/qstash/v2/keys").fails(403, "QUEUE.PUBLISH");
            assertThat(alice.get("/v2/redis/database/" + id + "?credentials=hide")
                            .body())
                    .doesNotContain(token);
            assertThat(CommandLines.run(List.of("database", "show", id, "--url", alice.url(), "--api-key=alice-key"))
                            .output())
                    .contains("# token of user reader: " + token);
        }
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
                operator.runUntilDone(NODE, "adopt-database?name=default&owner=ops&allow-unknown-owner&dry-run");
                assertThat(operator.runUntilDone(NODE, "databases")).doesNotContain("OWNER");

                operator.runUntilDone(NODE, "adopt-database?name=default&owner=ops&allow-unknown-owner");

                assertThat(operator.runUntilDone(NODE, "adopt-database?name=default&owner=ops&allow-unknown-owner"))
                        .contains(uuid, "ops");
                assertThat(operator.runUntilDone(NODE, "databases")).containsPattern("default .* active +ops +default");
                assertThat(operator.refusal(NODE, "adopt-database?name=default&owner=thief&allow-unknown-owner"))
                        .contains("belongs to ops");
                assertThat(operator.refusal(NODE, "adopt-database?name=nothing&owner=ops&allow-unknown-owner"))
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
