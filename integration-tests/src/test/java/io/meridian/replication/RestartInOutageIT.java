// SPDX-License-Identifier: Apache-2.0
package io.meridian.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a node while a database's home region is down. */
@Tag("long")
final class RestartInOutageIT {
    private static final String PASSWORD = "p".repeat(40);

    @TempDir
    private Path folder;

    @Test
    void nodeServesFromItsDiskAndKeepsTheGuaranteesOfEachLevel() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "")
                .with("raft: {election: 700ms}")
                .with("timeouts: {request: 2s}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "place-prefix?name=default&prefix=eu:&to=eu");
            String unseen;
            long writtenNanos;
            try (Client home = cluster.client("ap-1")) {
                home.run("ACL SETUSER bob on >" + PASSWORD + " ~* +@all");
                assertThat(home.pipeline(List.of("SET k v", "SET brief v PX 1000", "SET long v EX 3600")))
                        .containsOnly("OK");
                assertThat(home.run("WAITAOF 1 1 30000")).isEqualTo("[1, 1]");
                cluster.stop("eu-1");
                assertThat(home.run("SET k newer")).isEqualTo("OK");
                writtenNanos = System.nanoTime();
                unseen = home.run("MERIDIAN TOKEN");
            }
            cluster.kill("ap-1");
            cluster.start("eu-1");

            Await.until(
                    () -> operator.read("eu-1", "readyz"),
                    () -> operator.read("eu-1", "readyz").contains("[+]group ap/0 is serving from its disk"));
            try (Client bob = Client.open("bob", cluster.resp("eu-1"), 3, "bob", PASSWORD)) {
                long missedMillis =
                        Duration.ofNanos(System.nanoTime() - writtenNanos).toMillis();
                assertThat(bob.run("MGET k brief long")).isEqualTo("[v, (nil), v]");
                assertThat(Long.parseLong(bob.field("MERIDIAN LAST", "staleness-ms")))
                        .isBetween(missedMillis, 600_000L);
                assertThat(bob.number("TTL long")).isBetween(3000L, 3599L);
                assertThat(bob.pipeline(List.of("SET eu:k v", "GET eu:k"))).containsExactly("OK", "v");

                bob.run("MERIDIAN CONSISTENCY bounded 3600000");
                assertThat(bob.run("GET k")).startsWith("-CLUSTERDOWN");
                bob.run("MERIDIAN CONSISTENCY session");
                assertThat(bob.run("MERIDIAN SYNC " + unseen + " 1")).startsWith("-ERR not fresh");
                assertThat(bob.run("GET k")).startsWith("-CLUSTERDOWN");

                cluster.start("ap-1");
                cluster.awaitServing();
                assertThat(bob.run("GET k")).isEqualTo("newer");
            }
            assertThat(operator.read("eu-1", "readyz")).contains("[+]group ap/0 ok");
        }
    }

    @Test
    void nodeWithoutAReplicaReadsFromItsUpstreamsDisk() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 2, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "limit-replicas?region=eu&count=1&run=1");
            Await.until(
                    "one node has dropped its replica",
                    () -> plan.nodesOf("eu").stream()
                            .anyMatch(node ->
                                    cluster.node(node).store().replica("ap/0").isEmpty()));
            try (Client home = cluster.client("ap-1")) {
                assertThat(home.pipeline(List.of("SET k v", "WAITAOF 1 1 30000")))
                        .containsExactly("OK", "[1, 1]");
            }
            cluster.kill("ap-1", "ap-2", "eu-1", "eu-2");
            cluster.start("eu-1");
            cluster.start("eu-2");

            for (String node : plan.nodesOf("eu")) {
                try (Client client = cluster.client(node)) {
                    Await.until(
                            node + " serves the value",
                            () -> client.run("GET k").equals("v"));
                }
            }
        }
    }

    /** The last entry reaches one of three voters and the learner, so it is in their logs but not committed. */
    @Test
    void restartedNodeShowsNoUncommittedEntryAndItsWrongClockExpiresNothing() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 3, 0, "")
                .with("raft: {election: 1s}")
                .with("timeouts: {request: 1s}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            String leader = cluster.awaitLeader("ap");
            try (Client home = cluster.client(leader);
                    Client remote = cluster.client("eu-1")) {
                assertThat(home.run("SET k committed EX 1800")).isEqualTo("OK");
                Await.until(
                        "the learner has applied the write",
                        () -> remote.run("GET k").equals("committed"));
                Await.until("the learner has synced the write", () -> {
                    var learner = cluster.replica("eu-1", "ap");
                    return learner.isOnDisk(learner.appliedIndex());
                });
                plan.nodesOf("ap").stream().filter(node -> !node.equals(leader)).forEach(cluster::kill);
                assertThat(home.run("SET k uncommitted")).startsWith("-");
            }
            cluster.kill(leader, "eu-1");
            cluster.setClockAhead("eu-1", Duration.ofHours(1));
            cluster.start("eu-1");
            cluster.start(leader);

            for (String node : List.of("eu-1", leader)) {
                Await.until(
                        () -> operator.read(node, "readyz"),
                        () -> operator.read(node, "readyz").contains("group ap/0 is serving from its disk"));
                try (Client client = cluster.client(node)) {
                    Await.until(
                            "the node uses its region's agreed wall clock",
                            () -> !client.run("GET k").equals("(nil)"));
                    assertThat(client.run("GET k")).isEqualTo("committed");
                }
            }
            assertThat(operator.read(leader, "readyz"))
                    .as("a rolling restart must wait for a voter")
                    .contains("[-]group ap/0");
        }
    }
}
