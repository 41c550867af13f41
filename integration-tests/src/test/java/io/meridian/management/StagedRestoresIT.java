// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.family.dump.ImportBatch;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.RestoreRecord;
import io.meridian.server.CommandLines;
import io.meridian.store.sleep.SleepScheduler;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database keeps its contents until a backup is loaded completely, and its values may have any size. */
@Tag("long")
final class StagedRestoresIT {
    private static final String RESTORING = "-" + Errors.DATABASE_RESTORING.line();
    private static final String MIB = "v".repeat(1 << 20);

    @TempDir
    private Path folder;

    private Path saved() throws IOException {
        return Files.createDirectories(folder.resolve("saved"));
    }

    private LocalCluster start() throws Exception {
        return start("");
    }

    private LocalCluster start(String settings) throws Exception {
        return start(1, settings);
    }

    private LocalCluster start(int nodes, String settings) throws Exception {
        return LocalCluster.start(
                ClusterPlan.oneRegion(nodes)
                        .withGroups(2)
                        .with(ManagementClient.SETTINGS)
                        .with("backup: {folder: " + saved() + "}\n" + settings),
                folder);
    }

    private static BackedUpDatabase create(LocalCluster cluster, String label) {
        return BackedUpDatabase.create(
                cluster,
                ManagementClient.of(cluster, "us-1", "alice"),
                label,
                ",'plan':'fixed_1gb','limits':{'cold_values':0}");
    }

    private static int admin(LocalCluster cluster, String... args) {
        List<String> line = new ArrayList<>(List.of("admin"));
        line.addAll(List.of(args));
        line.addAll(List.of("--admin", cluster.adminUrl("us-1"), "--admin-token", "root-key"));
        return CommandLines.run(line).status();
    }

    private static String otherGroupOf(LocalCluster cluster, BackedUpDatabase database) {
        return cluster.node("us-1").router().layouts().now(database.id()).main().equals("us/0") ? "us/1" : "us/0";
    }

    /** A database whose prefix "b:" is in another group. */
    private static BackedUpDatabase createSplit(LocalCluster cluster) {
        BackedUpDatabase database = create(cluster, "split");
        String other = otherGroupOf(cluster, database);
        Await.until(
                "the prefix is placed",
                () -> admin(cluster, "place-prefix", database.name(), "b:", "--to", other) == 0);
        return database;
    }

    /**
     * Leaves a group as a failover would that took it back into a restore which the records lack, and whose backup is
     * gone. The restore has staged one key.
     */
    private static void interrupt(
            LocalCluster cluster, BackedUpDatabase database, String group, long id, String key, Args... more)
            throws Exception {
        Layout layout = cluster.node("us-1").router().layouts().now(database.id());
        Bytes job = Bytes.of(RestoreRecord.newBuilder().setId(id).build().toByteArray());
        ByteWriter batch = new ByteWriter(64);
        ImportBatch.write(batch, 0, Args.of("SET", key, "staged").bytesFrom(0));
        List<Args> lines = new ArrayList<>(List.of(
                RestoreCommands.lockLine(id, 0, group, layout, job),
                RestoreCommands.stageLine(id, 0, batch.toBytes())));
        lines.addAll(List.of(more));
        var _ = cluster.node("us-1").router().newProposer().run(group, database.id(), lines);
    }

    @Test
    void aLostRestoreIsFinishedIfTheMainGroupHasSwappedAndOtherwiseCancelled() throws Exception {
        try (LocalCluster cluster = start()) {
            BackedUpDatabase whole = create(cluster, "whole");
            var _ = whole.run("us-1", "SET k old");
            String home =
                    cluster.node("us-1").router().layouts().now(whole.id()).main();
            interrupt(cluster, whole, home, 7, "k");
            Await.until(
                    "the restore has failed",
                    () -> whole.lastRestore().path("state").asText().equals("failed"));
            assertThat(whole.run("us-1", "GET k")).containsExactly("old");

            BackedUpDatabase split = createSplit(cluster);
            var _ = split.run("us-1", "SET a:k old", "SET b:k old");
            String main =
                    cluster.node("us-1").router().layouts().now(split.id()).main();
            interrupt(cluster, split, main, 8, "a:k", RestoreCommands.prepareLine(8, 1), RestoreCommands.swapLine(8));
            interrupt(cluster, split, otherGroupOf(cluster, split), 8, "b:k", RestoreCommands.prepareLine(8, 1));
            split.awaitRestored();
            assertThat(split.run("us-1", "GET a:k", "GET b:k")).containsExactly("staged", "staged");
        }
    }

    @Test
    void belowLevel4ABackupIsLoadedInPlaceEvenIfItsFilesAreLostMidway() throws Exception {
        try (LocalCluster cluster = start("raft: {level-max: 3}")) {
            BackedUpDatabase database = create(cluster, "capped");
            var _ = database.run("us-1", "TOPIC.ADD clicks saved");
            for (int i = 0; i < 40; i++) {
                var _ = database.run("us-1", "SET saved:" + i + " " + MIB);
            }
            String backup = database.backUp("one");
            var _ = database.run("us-1", "FLUSHALL", "SET later 1");
            List<Path> files = database.filesIn(saved());

            try (Client client = database.client("us-1")) {
                var _ = database.requestRestore(backup, 0).ok();
                Await.until(
                        "the backup is checked", () -> !client.run("GET later").equals("1"));
                for (Path file : files) {
                    Files.delete(file);
                }
            }

            Await.until("the restore ends or has an error", () -> {
                var restore = database.lastRestore();
                return restore.hasNonNull("error")
                        || !restore.path("state").asText().equals("pending");
            });
            assertThat(database.run("us-1", "DBSIZE", "EXISTS later", "XLEN topic:clicks:0"))
                    .containsExactly("40", "0", "1");
        }
    }

    @Test
    void aBackupThatBecomesUnreadableMidwayLeavesTheOldContentsInEveryGroup() throws Exception {
        try (LocalCluster cluster = start()) {
            BackedUpDatabase database = createSplit(cluster);
            var _ = database.run("us-1", "SET a:saved 1");
            for (int i = 0; i < 40; i++) {
                var _ = database.run("us-1", "SET b:" + i + " " + MIB);
            }
            String backup = database.backUp("one");
            var _ = database.run("us-1", "FLUSHALL", "SET a:old 1", "SET b:old 2");
            Path lastChunk = lastChunkOf(database);
            byte[] content = Files.readAllBytes(lastChunk);

            try (Client client = database.client("us-1")) {
                var _ = database.requestRestore(backup, 0).ok();
                Await.until(
                        "the backup is checked", () -> client.run("GET a:old").equals(RESTORING));
                Files.delete(lastChunk);
            }
            Await.until(
                    "the restore has an error",
                    () -> database.lastRestore().path("error").asText().contains("missing"));

            assertThat(database.run("us-1", "DBSIZE", "GET a:old", "GET b:old")).containsExactly("2", "1", "2");
            assertThat(database.lastRestore().path("state").asText()).isEqualTo("failed");
            assertThat(cluster.node("us-1").store().memoryBytes()).isLessThan(1 << 20);

            Files.write(lastChunk, content);
            database.restore(backup);
            assertThat(database.run("us-1", "DBSIZE", "GET a:saved", "EXISTS b:old"))
                    .containsExactly("41", "1", "0");
        }
    }

    private Path lastChunkOf(BackedUpDatabase database) throws IOException {
        return database.filesIn(saved()).stream()
                .max(Comparator.comparingInt(
                        file -> Integer.parseInt(file.toString().replaceAll(".*-", ""))))
                .orElseThrow();
    }

    /** Writes 40 MB, of which a node with 64 MiB holds only one copy. */
    private static void fill(BackedUpDatabase database) {
        for (int i = 0; i < 100; i++) {
            assertThat(database.run("us-1", "SET k" + i + " " + "v".repeat(400_000)))
                    .containsExactly("OK");
        }
    }

    @Test
    void oldContentsThatNeverSleepWaitOnDiskAndReturnIfTheRestoreFails() throws Exception {
        try (LocalCluster cluster = start(3, "limits: {maxmemory: 64MiB}")) {
            BackedUpDatabase database = BackedUpDatabase.create(
                    cluster,
                    ManagementClient.of(cluster, "us-1", "root"),
                    "awake",
                    ",'plan':'fixed_1gb','limits':{'sleep_after_millis':0,'cold_values':0}");
            fill(database);
            String backup = database.backUp("one");
            var _ = database.run("us-1", "SET later 1");
            Path lastChunk = lastChunkOf(database);
            byte[] content = Files.readAllBytes(lastChunk);

            try (Client client = database.client("us-1")) {
                var _ = database.requestRestore(backup, 0).ok();
                Await.until(
                        "the backup is checked", () -> client.run("GET later").equals(RESTORING));
                Files.delete(lastChunk);
                Await.until(
                        "the restore has failed",
                        () -> client.run("SET later 1").equals("OK"));
            }
            // A follower needs room only if the restore gets far enough before it fails.
            List<SleepScheduler> nodes = Stream.of("us-1", "us-2", "us-3")
                    .map(node -> cluster.node(node).store().sleep())
                    .toList();
            assertThat(nodes)
                    .map(SleepScheduler::sleeps)
                    .as("no client woke them")
                    .contains(1L)
                    .isSubsetOf(0L, 1L);
            assertThat(database.run("us-1", "DBSIZE", "STRLEN k99")).containsExactly("101", "400000");
            Await.until(
                    "the failure is recorded",
                    () -> database.lastRestore().path("state").asText().equals("failed"));

            Files.write(lastChunk, content);
            database.restore(backup);
            assertThat(database.run("us-1", "DBSIZE", "EXISTS later")).containsExactly("100", "0");
            Await.until("they have slept on each node", () -> nodes.stream().allMatch(node -> node.sleeps() > 0));
        }
    }

    @Test
    void aNeighbourSleepsToMakeRoomForTheBackup() throws Exception {
        try (LocalCluster cluster = start("limits: {maxmemory: 64MiB}")) {
            BackedUpDatabase database = create(cluster, "restored");
            fill(database);
            String backup = database.backUp("one");
            BackedUpDatabase neighbour = create(cluster, "neighbour");
            fill(neighbour);

            database.restore(backup);

            assertThat(cluster.node("us-1").store().sleep().residentBytes()).isLessThan(64 << 20);
            assertThat(database.run("us-1", "STRLEN k99")).containsExactly("400000");
            assertThat(neighbour.run("us-1", "STRLEN k99")).containsExactly("400000");
        }
    }

    @Test
    void aLargeStreamAndDocumentAreBackedUpRestoredMovedExportedAndImported() throws Exception {
        try (LocalCluster cluster = start()) {
            BackedUpDatabase database = create(cluster, "large");
            var _ = database.run("us-1", "JSON.SET j $ []", "XGROUP CREATE s g 0 MKSTREAM");
            for (int i = 1; i <= 68; i++) {
                assertThat(database.run("us-1", "XADD s " + i + "-0 f " + MIB, "JSON.ARRAPPEND j . '\"" + MIB + "\"'"))
                        .containsExactly(i + "-0", "" + i);
            }
            var _ = database.run("us-1", "XREADGROUP GROUP g c COUNT 1 STREAMS s >", "EXPIRE s 10000");

            String backup = database.backUp("one");
            var _ = database.run("us-1", "FLUSHALL");
            database.restore(backup);
            hasTheLargeValues(database);

            assertThat(admin(cluster, "move-database", database.name(), "--to", otherGroupOf(cluster, database)))
                    .isZero();
            hasTheLargeValues(database);

            String file = folder.resolve("large.rdb").toString();
            assertThat(admin(cluster, "export", "--database", database.name(), file))
                    .isZero();
            String url =
                    "redis://default:" + database.created().get("rest_token").asText() + "@127.0.0.1:"
                            + cluster.resp("us-1").getPort();
            var imported = CommandLines.run(List.of("admin", "import", file, "--flush", "--into", url));
            assertThat(imported.status()).as(imported.output()).isZero();
            hasTheLargeValues(database);
        }
    }

    private static void hasTheLargeValues(BackedUpDatabase database) {
        assertThat(database.run("us-1", "DBSIZE", "XLEN s", "JSON.ARRLEN j", "JSON.STRLEN j [67]"))
                .containsExactly("2", "68", "68", "" + MIB.length());
        assertThat(database.run("us-1", "XPENDING s g").getFirst()).startsWith("[1, 1-0");
        assertThat(Long.parseLong(database.run("us-1", "TTL s").getFirst())).isPositive();
    }
}
