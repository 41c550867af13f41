// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.control.identity.BootstrapFiles;
import io.meridian.proto.Hello;
import io.meridian.server.CommandLines;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that lose their disks, reach no peer, and bootstrap a second cluster with the same name. */
final class IncarnationsIT {
    private static final String EXISTING = "initial-cluster-state: existing\n";
    private static final String QUARANTINED = "has stopped serving: it bootstrapped a new cluster";

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void firstNodeIsQuarantinedWhenAMemberReachesItAndRejoinsAsAdvised() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("backups")) + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            cluster.startNew(false, "us-2", "us-3");
            for (String node : List.of("us-2", "us-3")) {
                operator.runUntilDone("us-1", "add-node?voter&region=us&name=" + node + "&peer=" + cluster.peer(node));
            }
            write(cluster, "us-1");
            assertThat(operator.post("us-1", "doctor").body())
                    .containsPattern("warning +may-bootstrap +- +us-1")
                    .containsPattern("note +may-bootstrap +- +us-2");
            operator.runUntilDone("us-1", "backup?run=true");
            String incarnation =
                    ClusterIdentity.format(cluster.replica("us-1", "us").incarnation());
            cluster.kill("us-1", "us-2", "us-3");
            cluster.loseDisk("us-1");
            cluster.ensureRunning("us-1");
            operator.runUntilDone("us-1", "backup?run=empty");
            assertThat(admin(cluster, 65, "check-backup")).contains(incarnation, "Choose one with --incarnation");
            assertThat(admin(cluster, 0, "backups")).contains("several incarnations", incarnation);
            assertThat(admin(cluster, 0, "check-backup --incarnation " + incarnation))
                    .containsPattern("Z +1 +[0-9a-f]{32}");
            assertThat(admin(cluster, 69, "check-backup --incarnation 00000000000000ff"))
                    .contains("has no incarnation");

            cluster.start("us-2");
            Await.until(
                    "us-1 is quarantined", () -> operator.read("us-1", "readyz").contains(QUARANTINED));
            cluster.start("us-3");

            awaitValue(cluster, "us-2");
            awaitValue(cluster, "us-3");
            assertThat(cluster.isServing("us-1")).isFalse();
            cluster.stop("us-1");
            cluster.start("us-1");
            assertThat(operator.read("us-1", "readyz")).contains(QUARANTINED, "initial-cluster-state: existing");

            cluster.stop("us-1");
            Files.move(folder.resolve("us-1"), folder.resolve("aside"));
            cluster.editConfiguration("us-1", yaml -> yaml + EXISTING);
            cluster.start("us-1");
            assertThat(operator.read("us-1", "readyz")).contains("forbids a bootstrap");

            cluster.stop("us-1");
            String members = "    nodes:\n      us-2: %s\n      us-3: %s\n"
                    .formatted(cluster.peer("us-2"), cluster.peer("us-3"));
            cluster.editConfiguration("us-1", yaml -> yaml.replace("    nodes:\n", members) + EXISTING);
            cluster.start("us-1");
            Await.until(
                    "us-1 asks to be replaced",
                    () -> operator.read("us-1", "readyz").contains("replace-node us-1"));
            operator.runUntilDone("us-2", "replace-node?name=us-1");
            awaitValue(cluster, "us-1");
            assertThat(operator.post("us-1", "doctor").body()).doesNotContainPattern("may-bootstrap +- +us-1");
        }
    }

    @Test
    void nodeServesNothingOnceItHasRefusedAMemberEvenIfItCannotRecordTheQuarantine() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(1).with("timeouts: {request: 1s}"), folder);
                Operator operator = new Operator(cluster);
                Client client = cluster.client("us-1")) {
            // Keeps the node in the moment between the refusal and its shutdown.
            Path obstacle = Files.createDirectory(folder.resolve("us-1/quarantined"));
            Hello member = Hello.newBuilder().setFromNode("us-2").build();

            cluster.node("us-1").metadata().incarnations().refused(member, "us-2 has called");

            assertThat(client.run("SET balance 0")).startsWith("-CLUSTERDOWN");
            for (String level : List.of("linearizable", "eventual")) {
                client.run("MERIDIAN CONSISTENCY " + level);
                assertThat(client.run("GET balance")).as(level).startsWith("-");
            }
            Files.delete(obstacle);
            Await.until(
                    "us-1 is quarantined without another call",
                    () -> operator.read("us-1", "readyz").contains(QUARANTINED));
        }
    }

    @Test
    @Tag("long")
    void regionThatBootstrapsAgainIsQuarantinedAndRemoteReplicasSurvive() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 2, 0, "raft: {election: 500ms}\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            write(cluster, "us-1");
            awaitValue(cluster, "eu-1");
            awaitValue(cluster, "eu-2");
            awaitStored("eu-1", "eu-2");
            cluster.kill("us-1", "us-2", "eu-1", "eu-2");
            for (String node : plan.nodesOf("us")) {
                cluster.loseDisk(node);
                cluster.start(node);
            }
            Await.until(
                    "region us has bootstrapped without data",
                    () -> plan.nodesOf("us").stream()
                            .allMatch(node -> cluster.replica(node, "us").incarnation() != 0));

            cluster.start("eu-1");
            cluster.start("eu-2");

            for (String node : plan.nodesOf("us")) {
                Await.until(
                        node + " is quarantined",
                        () -> operator.read(node, "readyz").contains(QUARANTINED));
            }
            operator.runUntilDone("eu-1", "fail-over?from=us&to=eu&accept-loss");
            awaitValue(cluster, "eu-1");
            awaitValue(cluster, "eu-2");
        }
    }

    @Test
    @Tag("long")
    void nodeOfTheOldClusterDoesNotQuarantineADeliberatelyRebuiltOne() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                Operator operator = new Operator(cluster)) {
            cluster.startNew(false, "us-2");
            operator.runUntilDone("us-1", "add-node?region=us&name=us-2&peer=" + cluster.peer("us-2"));
            cluster.kill("us-1", "us-2");
            cluster.loseDisk("us-1");
            cluster.ensureRunning("us-1");
            write(cluster, "us-1");
            awaitStored("us-1");
            cluster.stop("us-1");
            cluster.editConfiguration("us-1", yaml -> yaml + EXISTING);
            cluster.ensureRunning("us-1");

            cluster.start("us-2");

            Await.until(
                    "the doctor reports the other incarnation",
                    () -> operator.post("us-1", "doctor")
                            .body()
                            .contains("node 'us-2' belongs to another incarnation"));
            awaitValue(cluster, "us-1");
            assertThat(cluster.node("us-1").topology().nodes()).hasSize(1);
            assertThat(cluster.replica("us-2", "us").status().problem()).isEmpty();
        }
    }

    private String admin(LocalCluster cluster, int status, String args) throws IOException {
        Path file = Files.writeString(folder.resolve("node.yaml"), cluster.configuration("us-1"));
        StringWriter printed = new StringWriter();
        int exitStatus = CommandLines.create()
                .setOut(new PrintWriter(printed, true))
                .setErr(new PrintWriter(printed, true))
                .execute(("admin " + args + " --config " + file).split(" "));
        assertThat(exitStatus).as(printed.toString()).isEqualTo(status);
        return printed.toString();
    }

    private void awaitStored(String... nodes) {
        for (String node : nodes) {
            BootstrapFiles files = new BootstrapFiles(folder.resolve(node));
            Await.until(
                    node + " has stored the incarnation",
                    () -> files.identity().incarnations().containsKey("us/0"));
        }
    }

    private static void write(LocalCluster cluster, String node) {
        try (Client client = cluster.client(node)) {
            assertThat(client.run("SET balance 100")).isEqualTo("OK");
        }
    }

    private static void awaitValue(LocalCluster cluster, String node) {
        Await.until(
                node + " is serving",
                () -> cluster.isServing(node) && cluster.replica(node, "us").isServing());
        try (Client client = cluster.client(node)) {
            client.run("MERIDIAN CONSISTENCY linearizable");
            Await.until(node + " has the value", () -> client.run("GET balance").equals("100"));
        }
    }
}
