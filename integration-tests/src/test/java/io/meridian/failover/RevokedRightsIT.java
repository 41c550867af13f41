// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Rest;
import io.meridian.edge.EdgeFixture;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that revoke a right succeed only once another region has them. The database's home is us. */
@Tag("long")
final class RevokedRightsIT {
    private static final ClusterPlan PLAN = new ClusterPlan(List.of("us", "eu"), 1, 0, "");
    private static final String TOKEN = LocalCluster.token("us");
    private static final String PASSWORD = "a-password-that-is-long-enough-to-find-its-database";
    private static final String UNSAFE = "UNKNOWN the change is in effect, but not yet safe from the loss of region us";

    @TempDir
    private Path folder;

    @Test
    void aRevocationIsAcknowledgedOnlyOnceAFailoverWouldKeepIt() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster)) {
            try (Client owner = cluster.client("us-1")) {
                for (String user : List.of("ann", "bob", "cy", "dan", "eve", "fay")) {
                    assertThat(owner.run("ACL SETUSER " + user + " on >" + PASSWORD + " ~* +@all"))
                            .isEqualTo("OK");
                }
                String current = keys(cluster, "us-1")
                        .get("/v2/keys")
                        .ok()
                        .get("current")
                        .asText();
                String retire = "{'retire':'" + current + "'}";

                cluster.kill("eu-1");
                revokeInEveryWay(cluster, retire);
                assertThat(owner.run("ACL USERS")).isEqualTo("[bob, default, reader]");
                assertThat(owner.run("ACL SETUSER bob nonsense")).startsWith("-ERR");

                cluster.start("eu-1");
                Await.until(
                        "a repetition confirms",
                        () -> owner.run("ACL DELUSER ann").equals("0"));
                String rotated = keys(cluster, "us-1")
                        .post("/v2/keys/rotate", retire)
                        .ok()
                        .toString();
                assertThat(rotated).doesNotContain(current);

                cluster.kill("us-1");
                operator.runUntilDone("eu-1", "fail-over?from=us&to=eu&run=1&accept-loss");
                assertThat(keys(cluster, "eu-1").get("/v2/keys").ok()).hasToString(rotated);
            }
            try (Client owner = cluster.client("eu-1")) {
                assertThat(owner.run("ACL USERS")).isEqualTo("[bob, default, reader]");
                assertThat(owner.run("AUTH bob " + PASSWORD)).startsWith("-WRONGPASS");
            }
        }
    }

    /** The requests run in parallel, because each waits for seconds. */
    private static void revokeInEveryWay(LocalCluster cluster, String retire) throws Exception {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"));
                Client pipeline = cluster.client("us-1");
                Client multi = cluster.client("us-1");
                Client self = cluster.client("us-1");
                Client atEdge = edge.client(TOKEN);
                Rest rest = Rest.open(cluster.restUrl("us-1"), TOKEN);
                Rest restAtEdge = edge.rest(TOKEN);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(self.run("AUTH cy " + PASSWORD)).isEqualTo("OK");
            List<Callable<Object>> ways = List.of(
                    () -> assertThat(pipeline.pipeline(List.of("SET k 1", "ACL DELUSER ann", "GET k"))
                                    .toString())
                            .matches("\\[OK, -" + UNSAFE + ".*, 1]"),
                    () -> assertThat(multi.pipeline(List.of(
                                            "MULTI", "INCR n", "ACL SETUSER bob <" + PASSWORD, "ECHO x", "EXEC"))
                                    .getLast())
                            .matches("\\[1, -" + UNSAFE + ".*, x]"),
                    () -> assertThat(self.run("ACL DELUSER cy")).startsWith("-" + UNSAFE),
                    () -> assertThat(atEdge.run("ACL DELUSER dan")).startsWith("-" + UNSAFE),
                    () -> assertThat(rest.send("[\"ACL\",\"DELUSER\",\"eve\"]", Map.of("Idempotency-Key", "once")))
                            .matches(response ->
                                    response.status() == 503 && response.body().contains(UNSAFE)),
                    () -> assertThat(restAtEdge
                                    .send("[\"ACL\",\"DELUSER\",\"fay\",\"nobody\"]")
                                    .body())
                            .contains(UNSAFE),
                    () -> assertThat(keys(cluster, "us-1").post("/v2/keys/rotate", retire))
                            .matches(answer ->
                                    answer.status() == 504 && answer.body().contains(UNSAFE)));
            for (Future<Object> way : threads.invokeAll(ways)) {
                var _ = way.get();
            }
        }
    }

    private static ManagementClient keys(LocalCluster cluster, String node) {
        return new ManagementClient(cluster.restUrl(node), Map.of("Authorization", "Bearer " + TOKEN));
    }
}
