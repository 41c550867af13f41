// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.family.AllCommands;
import io.meridian.server.CommandLines;
import io.meridian.store.backup.Backup;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Inventory;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a cluster whose database has moved from us/0 to eu/0. The files of us/0 end before the move, and only the
 * archive of eu/0 shows it. Database {@code in-1} has stayed in us/1.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class ContestedRestoreIT {
    private static final List<String> USES_OF_THE_DATABASE = List.of(
            "SET w 1", "GET k", "EXISTS deleted", "QUEUE.INFO", "TOPIC.ADD t record", "PUBLISH channel message");

    private Path folder;
    private ClusterPlan plan;
    private Backup beforeMove;
    private int restores;

    @BeforeAll
    void moveAndLoseTheCluster(@TempDir Path temporary) throws Exception {
        folder = temporary;
        Path saved = Files.createDirectory(folder.resolve("saved"));
        plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "")
                .withGroups(2)
                .with("backup: {archive-interval: 100ms, folder: " + saved + "}");
        Path ofSource = saved.resolve("test/us/0");
        List<Path> early;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"));
                Operator operator = new Operator(cluster)) {
            assertThat(run(cluster, "us", "MSET k old deleted secret")).isEqualTo("OK");
            assertThat(run(cluster, "in-1", "SET k stayed")).isEqualTo("OK");
            operator.runUntilDone("us-1", "backup?run=first");
            Await.until("eu/0 has a backup", () -> Files.exists(saved.resolve("test/eu/0")));
            beforeMove = Inventory.read(new GroupFiles(
                            Targets.openToRead(new BackupSettings.Folder(saved), BackupSettings.Encryption.NONE),
                            "test",
                            "us/0"))
                    .coverages()
                    .getLast()
                    .backup();
            early = filesIn(ofSource);
            operator.runUntilDone("us-1", "move-database?pause-ms=20000&name=default&to=eu/0&run=1");
            assertThat(run(cluster, "us", "SET k new")).isEqualTo("OK");
            assertThat(run(cluster, "us", "DEL deleted")).isEqualTo("1");
        }
        for (Path file : filesIn(ofSource)) {
            if (!early.contains(file)) {
                Files.delete(file);
            }
        }
    }

    @Test
    void withEveryOptionTheOldGroupStartsWithoutServingTheDatabase() throws Exception {
        for (String options : List.of(
                "",
                " --group us/0",
                " --group us/0 --backup " + beforeMove.id(),
                " --group us/0 --index " + beforeMove.position().index(),
                " --group us/0 --time " + Instant.ofEpochMilli(beforeMove.millis()))) {
            try (LocalCluster cluster = newCluster()) {
                String output = restore(cluster, "us-1", options);

                GroupState state;
                try (InputStream in =
                        Files.newInputStream(storeOf("us-1").resolve("groups/g-us_002f0/restored/keyspace"))) {
                    state = SnapshotReader.read(in, AllCommands.TABLE, Runnable::run);
                }
                assertThat(state.size()).as(options).isEqualTo(2);
                assertThat(state.databases().isMain(0)).as(options).isFalse();
                assertThat(output).contains("database default", "eu/0", "recover-keys default --dry-run");
            }
        }
    }

    @Test
    void aRegionServesItsOtherDatabasesAloneAndTheMovedOneOnceItsOwnerRuns() throws Exception {
        try (LocalCluster cluster = newCluster();
                Operator operator = new Operator(cluster)) {
            restore(cluster, "us-1", "");
            restore(cluster, "eu-1", "");
            long startNanos = System.nanoTime();
            startAlone(cluster);

            assertThat(run(cluster, "in-1", "APPEND k !")).isEqualTo("7");
            Await.until(
                    "the node is ready", () -> !operator.read("us-1", "readyz").contains("[-]"));
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(Duration.ofMinutes(1));
            try (Client client = cluster.client("us-1")) {
                assertThat(client.pipeline(USES_OF_THE_DATABASE)).allMatch(ContestedRestoreIT::isRefusal);
            }
            assertThat(operator.post("us-1", "doctor").body())
                    .contains("keys-unserved", "eu/0", "recover-keys default --dry-run");
            assertThat(operator.refusal("us-1", "move-database?name=default&to=us/1&run=early"))
                    .isNotEmpty();
            assertThat(operator.refusal("us-1", "move-database?name=default&to=us/0&run=same"))
                    .contains("may have a later copy");

            cluster.start("eu-1");
            // A move that starts before the node has learned of eu/0's layout is aborted, so each request is a new run.
            String move = "move-database?pause-ms=20000&name=default&to=us/1&run=";
            Await.until(
                    "the database has moved",
                    () -> operator.post("us-1", move + System.nanoTime()).statusCode() == 200);
            assertThat(run(cluster, "us", "MGET k deleted w"))
                    .startsWith("[new, ")
                    .doesNotContain("secret", "1");
            assertThat(storeOf("us-1").resolve("lost")).doesNotExist();
        }
    }

    @Test
    void theOldGroupServesAgainIfTheOtherOneWasNotRestored() throws Exception {
        try (LocalCluster cluster = newCluster()) {
            restore(cluster, "us-1", "");
            cluster.start("us-1");
            cluster.start("eu-1");
            cluster.awaitServing();

            Await.until(
                    "the old keys are served", () -> run(cluster, "us", "GET k").equals("old"));
        }
    }

    @Test
    void anOperatorContinuesWithoutTheOtherRegionWhoseLaterStartLosesNoWriteSilently() throws Exception {
        try (LocalCluster cluster = newCluster();
                Operator operator = new Operator(cluster)) {
            restore(cluster, "us-1", "");
            restore(cluster, "eu-1", "");
            startAlone(cluster);

            assertThat(operator.runUntilDone("us-1", "recover-keys?name=default&dry-run"))
                    .contains("eu/0", "nothing was changed");
            assertThat(run(cluster, "us", "GET k")).matches(ContestedRestoreIT::isRefusal);
            operator.runUntilDone("us-1", "recover-keys?name=default&accept-loss");
            assertThat(run(cluster, "us", "SET written-alone 1")).isEqualTo("OK");

            cluster.start("eu-1");
            Await.until(
                    "the newer copy is served",
                    () -> run(cluster, "us", "GET k").equals("new"));
            Await.until(
                    "the old keys are gone",
                    () -> cluster.replica("us-1", "us").moveSource().size(0) == 0);
            assertThat(filesIn(storeOf("us-1").resolve("lost")))
                    .anySatisfy(file -> assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                            .contains("written-alone"));
        }
    }

    @Test
    void theOldGroupServesAgainIfTheNewClusterLacksTheOtherRegion() throws Exception {
        ClusterPlan onlyUs = new ClusterPlan(List.of("us"), 1, 2, 0, plan.settings());
        try (LocalCluster cluster = newCluster(onlyUs)) {
            restore(cluster, "us-1", "");
            startAlone(cluster);

            Await.until(
                    "the old keys are served", () -> run(cluster, "us", "GET k").equals("old"));
        }
    }

    private LocalCluster newCluster() throws Exception {
        return newCluster(plan);
    }

    private LocalCluster newCluster(ClusterPlan nodes) throws Exception {
        restores++;
        return LocalCluster.start(nodes.with("cluster: next" + restores), folder.resolve("new" + restores), List.of());
    }

    private Path storeOf(String node) {
        return folder.resolve("new" + restores).resolve(node).resolve("store");
    }

    private static void startAlone(LocalCluster cluster) throws Exception {
        cluster.start("us-1");
        Await.until(
                "the restored voters serve without their learner",
                () -> cluster.isServing("us-1")
                        && cluster.node("us-1").store().replicas().stream()
                                .filter(replica -> replica.group().startsWith("us/"))
                                .allMatch(replica -> replica.isLeader() && replica.isServing()));
    }

    private String restore(LocalCluster cluster, String node, String options) throws IOException {
        Path config = Files.writeString(folder.resolve(node + ".yaml"), cluster.configuration(node));
        StringWriter output = new StringWriter();
        String line = "admin restore --from-cluster test --config " + config + options;
        assertThat(CommandLines.run(List.of(line.split(" ")), output))
                .as("%s", output)
                .isZero();
        return output.toString();
    }

    private static String run(LocalCluster cluster, String tokenName, String line) {
        try (Client client = Client.open("client", cluster.resp("us-1"), 2, "default", LocalCluster.token(tokenName))) {
            return client.run(line);
        }
    }

    private static boolean isRefusal(String reply) {
        return reply.startsWith("-TRYAGAIN the database was restored");
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
