// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.meridian.cluster.Appender;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds and removes members while clients write without errors. */
@Tag("long")
final class MembersIT {
    // An election may take a long time on a slow machine.
    private static final ClusterPlan PLAN = ClusterPlan.oneRegion(3).with("timeouts: {request: 40s}");

    @TempDir
    private Path folder;

    @Test
    void threeNodesBecomeNineInThreeRegionsAndThreeAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Operator operator = new Operator(cluster);
                Appender appender = new Appender(cluster, "us-1", "list")) {
            appender.awaitMore();
            for (String region : List.of("eu", "ap")) {
                List<String> nodes = PLAN.nodesOf(region);
                Await.until("the cluster has bootstrapped", () -> Files.exists(folder.resolve("us-1/topology")));
                cluster.startNew(false, nodes.toArray(String[]::new));
                assertThat(operator.read(nodes.getFirst(), "readyz")).contains("admin add-region " + region);
                operator.runUntilDone(
                        "us-2",
                        "add-region?name=" + region
                                + nodes.stream()
                                        .map(node -> "&node=" + node + "=" + cluster.peer(node))
                                        .collect(Collectors.joining()));
            }
            assertThat(operator.runUntilDone("ap-3", "topology").lines().filter(line -> line.contains(" up ")))
                    .hasSize(9);
            assertThat(operator.read("us-3", "metrics")).contains("group=\"ap/0\"");

            try (Appender remote = new Appender(cluster, "eu-1", "far")) {
                operator.runUntilDone("ap-1", "switch-over?from=us&to=eu");
                assertThat(cluster.awaitLeader("us")).startsWith("eu-");
                assertThat(operator.refusal("us-1", "remove-region?name=eu")).contains("admin switchover");
                remote.awaitMore();
                operator.runUntilDone("ap-1", "switch-over?group=us/0&to=us");
                var _ = remote.finish();
            }
            operator.runUntilDone("us-1", "remove-region?name=eu");
            operator.runUntilDone("us-1", "remove-region?name=ap");
            appender.awaitMore();
            String length = appender.finish();

            assertThat(operator.runUntilDone("us-3", "verify?run=last").lines().skip(1))
                    .hasSize(3)
                    .allMatch(line -> line.startsWith("us/0"));
            assertThat(operator.read("us-3", "metrics")).doesNotContain("group=\"ap/0\"");
            Await.until(
                    "a removed node reports its removal",
                    () -> operator.read("eu-2", "readyz").contains("was removed"));
            assertThat(readLinearizable(cluster, "us-3", "LLEN list")).isEqualTo(length);
        }
    }

    @Test
    void selfJoiningNodesReplaceAllInitialNodes() throws Exception {
        Path audit = folder.resolve("audit.log");
        try (LocalCluster cluster = LocalCluster.start(PLAN.with("audit: {file: \"" + audit + "\"}"), folder);
                Operator operator = new Operator(cluster)) {
            cluster.startNew(true, "us-4", "us-5", "us-6");
            cluster.awaitServing();
            Await.until("a join is audited", () -> contentOf(audit.toFile()).contains("join region=us"));
            try (Appender appender = new Appender(cluster, "us-4", "list")) {
                operator.runUntilDone("us-4", "set-voters?group=us/0&voter=us-1&voter=us-4&voter=us-5");
                cluster.kill("us-1");
                appender.awaitMore();
                // Two of three voters remain, and both are needed for a majority.
                assertThat(operator.refusal("us-4", "demote?name=us-5")).contains("would lose its majority");
                operator.runUntilDone("us-4", "remove-node?name=us-1");
                operator.runUntilDone("us-4", "promote?name=us-6");
                operator.runUntilDone("us-4", "remove-node?name=us-2");

                // The configuration of us-5 lists only the initial nodes, of which one remains.
                cluster.kill("us-5");
                cluster.loseDisk("us-5");
                cluster.start("us-5");
                Await.until(
                        "us-5 has replaced its lost replica",
                        () -> cluster.replica("us-5", "us").isServing());
                operator.runUntilDone("us-4", "replace-node?name=us-5");
                cluster.kill("us-6");
                appender.awaitMore();

                String length = appender.finish();
                assertThat(readLinearizable(cluster, "us-5", "LLEN list")).isEqualTo(length);
            }
        }
    }

    private static String readLinearizable(LocalCluster cluster, String node, String read) {
        try (Client client = cluster.client(node)) {
            client.run("MERIDIAN CONSISTENCY linearizable");
            return client.run(read);
        }
    }
}
