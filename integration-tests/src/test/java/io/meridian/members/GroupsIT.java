// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.control.backup.BackupReader;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoteBalancer;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.node.Node;
import io.meridian.store.Replica;
import io.meridian.store.backup.RestorePoint;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region with several groups grows and shrinks while a client writes without errors. */
final class GroupsIT {
    @TempDir
    private Path folder;

    @Test
    @Tag("scaled")
    void votersAndLeadersAreBalancedOverTheAvailableNodes() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(3)
                .withGroups(3)
                // An election may take a long time on a slow machine.
                .with("timeouts: {request: 40s}\nraft: {election: 500ms}")
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("saved")) + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                Appender appender = new Appender(cluster, "us-1", "list")) {
            assertThat(inSecondGroup(cluster, "us-1", "SET k v")).isEqualTo("OK");
            cluster.startNew(true, "us-4");
            Await.until(
                    "each initial node leads one group",
                    () -> plan.nodes().stream()
                            .allMatch(node -> cluster.node(node).store().replicas().stream()
                                            .filter(Replica::isLeader)
                                            .count()
                                    == 1));
            cluster.awaitServing();
            Await.until(
                    "clients in cluster mode are sent to the leader of their database's group",
                    () -> inSecondGroup(cluster, "us-1", "CLUSTER NODES")
                            .matches("(?s)\\S+ \\S+:" + leaderPort(cluster, "us/1") + "@.*"));
            assertThat(operator.runUntilDone("us-2", "balance?dry-run")).containsPattern("us-4 .* us/\\d.+us/\\d");
            assertThat(votes(cluster)).containsExactly(3, 3, 3, 0);

            operator.runUntilDone("us-2", "balance?run=1");
            assertThat(votes(cluster)).containsExactlyInAnyOrder(3, 2, 2, 2);
            operator.runUntilDone("us-2", "add-group?region=us&run=2");
            assertThat(votes(cluster)).containsOnly(3);
            assertThat(operator.refusal("us-2", "remove-group?group=us/2")).contains("has databases (");
            operator.runUntilDone("us-2", "remove-group?group=us/3");
            operator.runUntilDone("us-2", "remove-node?name=us-3");
            assertThat(votes(cluster)).containsExactly(3, 3, 3);
            assertThat(cluster.node("us-2").store().replica("us/3")).isEmpty();

            appender.awaitMore();
            var _ = appender.finish();
            assertThat(inSecondGroup(cluster, "us-4", "APPEND k w")).isEqualTo("2");
            assertThat(cluster.node("us-2").topology().findGroup(GroupId.parse("us/3")))
                    .isEmpty();

            operator.runUntilDone("us-2", "backup?run=3");
            String file = cluster.configuration("us-2");
            String withOneGroup = file.replace("    groups: 3\n", "");
            assertThat(dryRunRestore(file)).contains("this would be restored", "us/1 ");
            assertThat(dryRunRestore(withOneGroup)).contains("nothing was restored", "'in-1'");
            cluster.stop("us-2");
            assertThatThrownBy(() -> Node.start(parse(withOneGroup)).close())
                    .hasMessageContaining("database 'in-1' has the initial group us/1 in this cluster, but us/0");
        }
    }

    private static String inSecondGroup(LocalCluster cluster, String node, String line) {
        try (Client client = Client.open(node, cluster.resp(node), 3, "default", LocalCluster.token("in-1"))) {
            return client.run(line);
        }
    }

    /** Returns the RESP port of a group's leader, or 0 if it has none. */
    private static int leaderPort(LocalCluster cluster, String group) {
        return cluster.node("us-1")
                .store()
                .replica(group)
                .flatMap(Replica::leader)
                .map(node -> cluster.resp(node).getPort())
                .orElse(0);
    }

    private static List<Integer> votes(LocalCluster cluster) {
        Topology topology = cluster.node("us-2").topology();
        VoteBalancer votes = new VoteBalancer(topology);
        return topology.nodes().stream().map(node -> votes.of(node.id())).toList();
    }

    private NodeConfig parse(String file) throws ConfigException {
        return ConfigLoader.parse("node.yaml", file, folder, Map.of()).config();
    }

    /** Returns the output of a restore's dry run. */
    private String dryRunRestore(String file) throws ConfigException {
        BackupReader.Selection all =
                new BackupReader.Selection(RestorePoint.NEWEST, Optional.empty(), Optional.empty());
        NodeConfig config = parse(file);
        return BackupReader.with(
                        config.control(),
                        config.backup(),
                        Optional.empty(),
                        (_, _, _) -> {},
                        reader -> reader.restore(all, folder.resolve("restored"), true),
                        NodeClock.ofSystem())
                .text();
    }
}
