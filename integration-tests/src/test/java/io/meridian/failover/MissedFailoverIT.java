// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Rest;
import io.meridian.edge.EdgeFixture;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Region us is failed over during a partition, and keeps running. A session from the new home then reaches it. */
final class MissedFailoverIT {
    private static final String TOKEN = LocalCluster.token("us");
    private static final String MISSED = "CLUSTERDOWN this node has missed a failover of group us/0";
    private static final String GET = "[\"GET\",\"k\"]";

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void theOldHistoryIsNotServedToASessionThatHasSeenTheNewOne() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, ""), folder);
                Operator operator = new Operator(cluster);
                EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"));
                Client old = cluster.client("us-1")) {
            assertThat(old.pipeline(List.of("SET k before", "WAITAOF 1 1 30000")))
                    .endsWith("[1, 1]");
            cluster.cut("us", "eu");
            operator.runUntilDone("eu-1", "fail-over?from=us&to=eu&run=1&accept-loss");
            // The abandoned log grows past the new one, so indexes alone would call it fresh enough.
            for (int i = 0; i < 50; i++) {
                assertThat(old.run("SET k abandoned")).isEqualTo("OK");
            }
            String older = old.run("MERIDIAN TOKEN");
            String newer;
            try (Client moved = cluster.client("eu-1")) {
                assertThat(moved.run("SET k after")).isEqualTo("OK");
                newer = moved.run("MERIDIAN TOKEN");
            }

            try (Client direct = cluster.client("us-1");
                    Client atEdge = edge.client(TOKEN);
                    Rest rest = Rest.open(cluster.restUrl("us-1"), TOKEN);
                    Rest restAtEdge = edge.rest(TOKEN)) {
                Await.until(
                        "the edge has cached the key",
                        () -> "hit"
                                .equals(restAtEdge
                                        .sendAfter(older, GET)
                                        .headers()
                                        .get("meridian-cache")));
                for (Rest client : List.of(rest, restAtEdge)) {
                    assertRefused(client.sendAfter(newer, GET));
                    assertRefused(client.sendAfter(newer, "[\"SET\",\"k\",\"lost\"]"));
                    // Tokens prove nothing, so one must not lock out the other clients at its address.
                    assertThat(client.sendAfter(older, GET).body()).contains("abandoned");
                }
                assertRefusedAfterSync(direct, newer);
                assertRefusedAfterSync(atEdge, newer);
            }
            assertThat(old.run("GET k")).isEqualTo("abandoned");
            try (Rest home = Rest.open(cluster.restUrl("eu-1"), TOKEN)) {
                assertThat(home.sendAfter(older, GET).body()).contains("after");
                assertThat(home.sendAfter(newer, GET).body()).contains("after");
            }
        }
    }

    @Test
    @Tag("long")
    void aTokenNamesTheFailoverAfterItsGroupIsRemoved() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, ""), folder);
                Operator operator = new Operator(cluster);
                Client old = cluster.client("us-1")) {
            assertThat(old.pipeline(List.of("SET k before", "WAITAOF 1 1 30000")))
                    .endsWith("[1, 1]");
            cluster.cut("us", "eu");
            operator.runUntilDone("eu-1", "fail-over?from=us&to=eu&run=1&accept-loss");
            operator.runUntilDone("eu-1", "remove-region?name=us&run=2");
            operator.runUntilDone("eu-1", "move-database?pause-ms=20000&name=default&to=eu/0&run=3");
            Await.until(
                    "the group is removed",
                    () -> operator.post("eu-1", "remove-group?group=us/0").statusCode() == 200);
            // Later moves displace the group's fence, and a fallback never adds one.
            Database database = cluster.node("eu-1").router().catalog().find(0).orElseThrow();
            Layout fenced = cluster.node("eu-1").topology().layoutOf(database);
            Layout later = fenced.moved(Bytes.EMPTY, "eu/0").withoutFenceOf("us/0");
            Await.until(
                    "the layout is replaced",
                    () -> cluster.node("eu-1").metadata().moves().replaceLayout(database, fenced, later));
            Await.until(
                    "the router follows",
                    () -> cluster.node("eu-1").router().layouts().now(0).equals(later));

            try (Client moved = cluster.client("eu-1")) {
                assertThat(moved.run("SET k after")).isEqualTo("OK");
                String token = moved.run("MERIDIAN TOKEN");
                assertThat(moved.run("MERIDIAN SYNC " + token + " 5000")).isEqualTo("OK");
                assertThat(old.run("MERIDIAN SYNC " + token + " 100"))
                        .startsWith("-CLUSTERDOWN this node has missed a failover");
            }
        }
    }

    private static void assertRefused(Rest.Response response) {
        assertThat(response.body()).contains(MISSED);
        assertThat(response.status()).isEqualTo(503);
    }

    private static void assertRefusedAfterSync(Client client, String token) {
        assertThat(client.run("GET k")).isEqualTo("abandoned");
        for (String line : List.of("MERIDIAN SYNC " + token + " 100", "GET k", "SET k lost", "WAIT 1 100", "WATCH k")) {
            assertThat(client.run(line)).as(line).startsWith("-" + MISSED);
        }
        assertThat(client.pipeline(List.of("MULTI", "SET k lost", "EXEC")).getLast())
                .startsWith("-" + MISSED);
        for (String level : List.of("bounded=60000", "linearizable")) {
            assertThat(client.run("MERIDIAN CONSISTENCY " + level)).isEqualTo("OK");
            assertThat(client.run("GET k")).as(level).startsWith("-" + MISSED);
        }
        assertThat(client.pipeline(List.of("MERIDIAN CONSISTENCY eventual", "GET k")))
                .endsWith("abandoned");
        assertThat(client.run("SET k lost")).startsWith("-" + MISSED);
    }
}
