// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.server.CommandLines;
import io.meridian.server.node.ExitCode;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import io.meridian.testkit.Program.Result;
import io.meridian.testkit.SourceTree;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/operations/members.md as an operator would type them. */
final class MemberCommandsIT {
    private static final Path LAUNCHER = SourceTree.LAUNCHER;

    @TempDir
    private Path folder;

    @Test
    void oneNodeGrowsToTwoRegionsAndShrinksAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder)) {
            Await.until("the cluster has bootstrapped", () -> Files.exists(folder.resolve("us-1/topology")));
            cluster.startNew(false, "us-2", "eu-1");
            String add = "add-node us-2 --region us --peer " + cluster.peer("us-2");

            assertThat(runUntilDone(cluster, add + " --dry-run")).contains("this would add node us-2");
            assertThat(runUntilDone(cluster, "topology")).doesNotContain("us-2");
            assertThat(runUntilDone(cluster, add + " --json")).contains("\"state\":\"done\"");
            assertThat(runUntilDone(cluster, "promote us-2")).containsPattern("us-2 +us +\\S+ +\\w+ +us/0");
            assertThat(runUntilDone(cluster, "demote us-2")).containsPattern("us-2 +us +\\S+ +\\w+ +-");
            // With an empty disk, the first node would bootstrap a separate cluster.
            assertThat(admin(cluster, "doctor").output()).containsPattern("warning +few-seeds +- +us-1");

            runUntilDone(cluster, "add-region eu eu-1=" + cluster.peer("eu-1"));
            assertThat(admin(cluster, "doctor").output())
                    .containsPattern("note +few-seeds +- +us-2")
                    .doesNotContainPattern("few-seeds +- +eu-1");
            assertThat(runUntilDone(cluster, "switch-over --from us --to eu")).containsPattern("eu-1 +eu .* us/0");
            runUntilDone(cluster, "switch-over --group us/0 --to us");
            assertThat(runUntilDone(cluster, "set-voters us/0 us-1")).containsPattern("us-2 +us +\\S+ +\\w+ +-");
            runUntilDone(cluster, "remove-region eu");
            runUntilDone(cluster, "remove-node us-2");

            assertThat(runUntilDone(cluster, "topology")).doesNotContain("us-2", "eu-1");
            assertThat(admin(cluster, "doctor").output()).doesNotContain("few-seeds");
        }
    }

    @Test
    @Tag("long")
    void stuckChangeBlocksOthersUntilItIsSuperseded() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                Operator operator = new Operator(cluster)) {
            Await.until("the cluster has bootstrapped", () -> Files.exists(folder.resolve("us-1/topology")));
            cluster.startNew(false, "eu-1");
            String add = "add-region?name=eu&node=eu-1=";
            Await.until(
                    "the change is stuck on the wrong address",
                    () -> operator.post("us-1", add + "127.0.0.1:1")
                            .body()
                            .contains("does not respond at 127.0.0.1:1"));

            assertThat(admin(cluster, "limit-replicas us 3"))
                    .returns(ExitCode.UNAVAILABLE, Result::status)
                    .extracting(Result::output)
                    .asString()
                    .contains("another change is in progress: add region eu", "--supersede");

            assertThat(operator.runUntilDone("us-1", add + cluster.peer("eu-1") + "&supersede"))
                    .doesNotContain("127.0.0.1:1 ");
            runUntilDone(cluster, "limit-replicas us 3");
        }
    }

    @Test
    @Tag("long")
    void failoverAsksForConfirmationAtATerminal() throws Exception {
        Program script = Program.require("script", "apt install bsdutils");
        ClusterPlan plan = new ClusterPlan(List.of("ap", "us"), 1, 0, "").with("raft: {election: 700ms}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            cluster.kill("ap-1");
            String command = "fail-over --from ap --to us";
            runUntilDone(cluster, command + " --dry-run");
            String[] atTerminal = {"-qec", LAUNCHER + " admin " + command + " --admin " + address(cluster), "/dev/null"
            };

            assertThat(admin(cluster, command).output()).contains("no terminal to ask");
            Result no = script.run(Map.of(), "no\n", atTerminal);
            assertThat(no.output()).contains("ENTRIES-MISSING", "Type yes", "nothing was changed");
            assertThat(no.status()).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(runUntilDone(cluster, "topology")).contains("ap/0 in ap");

            Result yes = script.run(Map.of(), "yes\n", atTerminal);
            assertThat(yes.output()).contains("starting to fail", "done: fail the groups of ap over to us");
            assertThat(yes.status()).isZero();
            assertThat(runUntilDone(cluster, command + " --accept-loss"))
                    .as("the repeated command")
                    .contains("done: fail");
            try (Client client = cluster.client("us-1")) {
                assertThat(client.run("SET k v")).isEqualTo("OK");
            }
        }
    }

    /** Retries a command until it succeeds, because it may be refused during an election. */
    private static String runUntilDone(LocalCluster cluster, String args) {
        Result[] last = {admin(cluster, args)};
        Await.until(() -> args + " succeeds; last result: " + last[0], () -> {
            last[0] = last[0].status() == 0 ? last[0] : admin(cluster, args);
            return last[0].status() == 0;
        });
        return last[0].output();
    }

    private static Result admin(LocalCluster cluster, String args) {
        StringWriter printed = new StringWriter();
        int status = CommandLines.create()
                .setOut(new PrintWriter(printed, true))
                .setErr(new PrintWriter(printed, true))
                .execute(("admin " + args + " --admin " + address(cluster)).split(" "));
        return new Result(status, printed.toString());
    }

    private static String address(LocalCluster cluster) {
        return cluster.adminUrl("us-1").replace("http://", "");
    }
}
