// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.server.CommandLines;
import io.meridian.store.common.Membership;
import io.meridian.testkit.Await;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group's only voter returns with an empty disk, and the operator does what its /readyz says. */
@Tag("long")
final class SoleVoterIT {
    private static final Pattern COMMAND = Pattern.compile("'bin/meridian (admin [^']+)'");

    @TempDir
    private Path folder;

    private static void returnEmpty(LocalCluster cluster, String node) throws Exception {
        cluster.kill(node);
        cluster.loseDisk(node);
        cluster.editConfiguration(node, yaml -> yaml + "initial-cluster-state: existing\n");
        cluster.start(node);
    }

    /** Waits until a node's /readyz names a command that starts with these words, and returns that command. */
    private static String advised(Operator operator, String node, String words) {
        AtomicReference<String> page = new AtomicReference<>("");
        Await.until(() -> "/readyz advises " + words + ": " + page, () -> {
            page.set(operator.read(node, "readyz"));
            return page.get().contains("'bin/meridian admin " + words);
        });
        return COMMAND.matcher(page.get())
                .results()
                .map(command -> command.group(1))
                .filter(command -> command.startsWith("admin " + words))
                .findFirst()
                .orElseThrow();
    }

    /** Runs a command line against a node, again only while it says to try again. Returns its output. */
    private static String run(LocalCluster cluster, String node, String command) {
        String line = command + (command.contains("failover") ? " --accept-loss" : "") + " --admin "
                + cluster.adminUrl(node).replace("http://", "");
        AtomicReference<String> output = new AtomicReference<>("");
        Await.until(() -> line + ": " + output, () -> {
            StringWriter text = new StringWriter();
            int status = CommandLines.run(List.of(line.split(" ", -1)), text);
            output.set(text.toString());
            assertThat(status == 0 || output.get().contains("try again"))
                    .as("%s: %s", line, output)
                    .isTrue();
            return status == 0;
        });
        return output.get();
    }

    private static String run(LocalCluster cluster, String node, String region, String line) {
        try (Client client = Client.open(node, cluster.resp(node), 3, "default", LocalCluster.token(region))) {
            return client.run(line);
        }
    }

    /** The metadata group is ap/0. Once it is spread, the lost node also votes beside others. */
    @ParameterizedTest
    @CsvSource({"ap, false", "us, false", "us, true"})
    void withLearnersTheAdvisedCommandsKeepTheData(String region, boolean isSpread) throws Exception {
        String lost = region + "-1";
        ClusterPlan plan = ClusterPlan.threeRegions(1).with("placement.spread-metadata: " + isSpread);
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            Await.until("the metadata group has its voters", () -> {
                var now = cluster.node("eu-1").topology();
                return Files.exists(folder.resolve("eu-1/topology"))
                        && !now.isChanging()
                        && now.metadataGroup().voters().size() == (isSpread ? 3 : 1);
            });
            Await.until(
                    "it takes a write",
                    () -> run(cluster, lost, region, "SET k v").equals("OK"));
            Await.until(
                    "a learner has it",
                    () -> run(cluster, "eu-1", region, "GET k").equals("v"));

            returnEmpty(cluster, lost);

            String failover = advised(operator, lost, "failover");
            if (isSpread) {
                assertThat(run(cluster, lost, advised(operator, lost, "replace-node")))
                        .contains(failover);
            } else {
                assertThat(operator.refusal("eu-1", "replace-node?name=" + lost))
                        .contains(failover);
            }
            assertThat(failover).isEqualTo("admin failover --group " + region + "/0 --to " + region);
            run(cluster, lost, failover);

            cluster.awaitServing();
            Await.until(
                    "it takes writes",
                    () -> run(cluster, lost, region, "APPEND k w").equals("2"));
            assertThat(operator.read(lost, "readyz")).doesNotContain("bin/meridian");
            assertThat(run(cluster, "eu-1", "admin replace-node " + lost)).doesNotContain("failover");
        }
    }

    /** A learner may lack acknowledged writes, so only an operator can choose its copy. */
    @ParameterizedTest
    @ValueSource(strings = {"ap", "us"})
    void aVoterWithADamagedLogContinuesFromALearnerAsAdvised(String region) throws Exception {
        String damaged = region + "-1";
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.threeRegions(1), folder)) {
            Await.until(
                    "it takes a write",
                    () -> run(cluster, damaged, region, "SET k v").equals("OK"));
            Await.until(
                    "a learner has it",
                    () -> run(cluster, "eu-1", region, "GET k").equals("v"));
            cluster.stop(damaged);
            Path replica = folder.resolve(damaged + "/store/groups/" + Membership.raftNameOf(region + "/0"));
            Files.write(replica.resolve("log/segments"), new byte[0]);
            String failover = "admin failover --group " + region + "/0 --to ";

            assertThatThrownBy(() -> cluster.start(damaged))
                    .hasMessageContainingAll("move " + replica + " away, start the node", failover);
            Files.move(replica, folder.resolve("away"));
            cluster.start(damaged);
            run(cluster, damaged, failover + region);

            cluster.awaitServing();
            Await.until(
                    "it takes writes",
                    () -> run(cluster, damaged, region, "APPEND k w").equals("2"));
        }
    }

    @Test
    void withoutLearnersTheDatabasesComeFromTheirBackupsAndTheGroupIsRemoved() throws Exception {
        Path saved = Files.createDirectories(folder.resolve("saved"));
        ClusterPlan plan = new ClusterPlan(List.of("ap", "us"), 1, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("backup: {folder: " + saved + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster, "root-key")) {
            ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
            BackedUpDatabase old = BackedUpDatabase.create(cluster, alice, "old", ",'read_regions':[]");
            BackedUpDatabase unsaved = BackedUpDatabase.create(cluster, alice, "unsaved", ",'read_regions':[]");
            assertThat(old.run("us-1", "SET k v")).containsExactly("OK");
            String backup = old.backUp("before");

            returnEmpty(cluster, "us-1");

            run(cluster, "us-1", advised(operator, "us-1", "failover") + " --admin-token root-key");
            String removal = advised(operator, "us-1", "remove-group");
            BackedUpDatabase fresh = new BackedUpDatabase(
                    cluster,
                    alice,
                    alice.post("/v2/redis/database", "{'database_name':'new','primary_region':'ap','read_regions':[]}")
                            .ok());
            fresh.restore(backup);
            var _ = alice.delete(BackedUpDatabase.BASE + "delete-backup/" + old.uuid() + "/" + backup)
                    .ok();
            for (BackedUpDatabase gone : List.of(old, unsaved)) {
                assertThat(alice.delete(ManagementClient.pathOf(gone.created())).body())
                        .contains("will delete its data as soon as it can");
            }
            run(cluster, "us-1", removal + " --admin-token root-key");

            assertThat(fresh.run("us-1", "GET k")).containsExactly("v");
            Await.until(
                    "/readyz advises nothing",
                    () -> !operator.read("us-1", "readyz").contains("bin/meridian"));
            assertThat(BackedUpDatabase.create(cluster, alice, "later", ",'read_regions':[]")
                            .run("us-1", "SET k v"))
                    .containsExactly("OK");
            Await.until(
                    "the deletions are complete",
                    () -> alice.get(ManagementClient.pathOf(old.created())).status() == 404);
        }
    }

    @Test
    void theOnlyNodeOfAClusterAdvisesARestore() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                Operator operator = new Operator(cluster)) {
            returnEmpty(cluster, "us-1");

            assertThat(operator.read("us-1", "readyz")).contains("'Restore' in docs/operations/backup.md");
        }
    }
}
