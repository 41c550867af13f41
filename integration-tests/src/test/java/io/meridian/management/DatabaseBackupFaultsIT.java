// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.control.records.RecordStore;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.RestoreRecord;
import io.meridian.server.CommandLines;
import io.meridian.store.Store;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores of single databases under kills, splits, deletions and unsuitable storage. */
@Tag("long")
final class DatabaseBackupFaultsIT {
    private static final String BASE = BackedUpDatabase.BASE;
    private static final String RESTORING = "-" + Errors.DATABASE_RESTORING.line();

    @TempDir
    private Path folder;

    private Path saved() throws IOException {
        return Files.createDirectories(folder.resolve("saved"));
    }

    private ClusterPlan planOf(int nodes) throws IOException {
        return ClusterPlan.oneRegion(nodes)
                .with(ManagementClient.SETTINGS)
                .with("raft: {election: 500ms}\nbackup: {retention: 2d, folder: " + saved() + "}");
    }

    private static BackedUpDatabase create(LocalCluster cluster, String label) {
        return BackedUpDatabase.create(cluster, ManagementClient.of(cluster, "us-1", "alice"), label, "");
    }

    /** Leaves a database as a node would that died after the first commands of a restore which the records lack. */
    private static void interruptRestore(
            LocalCluster cluster, String node, BackedUpDatabase database, BackupRecord backup) {
        Bytes job = Bytes.of(
                RestoreRecord.newBuilder().setId(7).setBackup(backup).build().toByteArray());
        try {
            var _ = cluster.node(node)
                    .router()
                    .newProposer()
                    .run(
                            "us/0",
                            database.id(),
                            List.of(
                                    RestoreCommands.lockLine(7, 0, "us/0", Layout.first("us/0"), job),
                                    RestoreCommands.flushLine(7)));
        } catch (InterruptedException | TimeoutException failed) {
            throw new AssertionError(failed);
        }
    }

    private static BackupRecord recordOf(LocalCluster cluster, String node, BackedUpDatabase database)
            throws IOException {
        RecordStore records = cluster.node(node).catalog().records();
        records.sync();
        return BackupListRecord.parseFrom(
                        records.get("backups/" + database.id()).orElseThrow().value())
                .getBackups(0);
    }

    @Test
    @Tag("long")
    void aCompletedRestoreIsVisibleInADistantRegion() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("us", "west"), 1, 20, "")
                .with(ManagementClient.SETTINGS)
                .with("backup: {folder: " + saved() + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            BackedUpDatabase database = BackedUpDatabase.create(
                    cluster, ManagementClient.of(cluster, "us-1", "alice"), "shop", ",'read_regions':['west']");
            assertThat(database.run("us-1", "SET k saved")).containsExactly("OK");
            String backup = database.backUp("one");
            try (Client far = database.client("west-1")) {
                assertThat(far.run("SET k later")).isEqualTo("OK");
                Await.until(
                        "west reads locally",
                        () -> far.run("GET k").equals("later")
                                && cluster.replica("west-1", "us").visibility().hasAllRegionWrites());
                cluster.roundTripMillis(800);

                database.restore(backup);

                assertThat(far.run("GET k")).isEqualTo("saved");
            }
        }
    }

    @Test
    void theNextLeaderFinishesABackupAndARestoreAndNoClientSeesPartOfIt() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(3), folder)) {
            int keys = 3_000;
            BackedUpDatabase database = create(cluster, "large");
            String value = "v".repeat(5_000);
            // A list of this size is restored by many commands, which must not be repeated.
            assertThat(database.run(
                            "us-1",
                            IntStream.range(0, keys)
                                    .mapToObj(_ -> "RPUSH l " + value)
                                    .toArray(String[]::new)))
                    .last()
                    .isEqualTo("" + keys);

            String first = cluster.awaitLeader("us");
            var _ = database.at(first)
                    .owner()
                    .post(BASE + "create-backup/" + database.uuid() + "?wait=0", "{'name':'one'}")
                    .ok();
            cluster.kill(first);
            BackedUpDatabase survivor = database.at(cluster.awaitLeader("us"));
            Await.until(
                    "the backup is completed",
                    () -> survivor.backups().get(0).get("state").asText().equals("completed"));
            String backup = survivor.backups().get(0).get("backup_id").asText();
            cluster.ensureRunning(first);

            String second = cluster.awaitLeader("us");
            String other = cluster.plan().nodes().stream()
                    .filter(node -> !node.equals(second))
                    .findFirst()
                    .orElseThrow();
            BackedUpDatabase remote = database.at(other);
            var _ = remote.run(other, "DEL l", "SET old 1");
            var _ = remote.requestRestore(backup, 0).ok();
            Store store = cluster.node(second).store();
            Await.until("part of the list is loaded", () -> store.memoryBytes(database.id()) > 1 << 20);
            cluster.kill(second);

            try (Client client = remote.client(other)) {
                Await.until("clients are admitted again", () -> {
                    String length = client.run("LLEN l");
                    assertThat(length).matches(keys + "|0|-.*");
                    return length.equals("" + keys);
                });
            }
            remote.awaitRestored();
            assertThat(remote.run(other, "KEYS *", "LLEN l")).containsExactly("[l]", "" + keys);
        }
    }

    @Test
    void aHalfRestoredDatabaseStaysLockedUntilAnyBackupIsRestoredOrItIsDeleted() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(1), folder)) {
            List<BackedUpDatabase> all =
                    List.of(create(cluster, "resumed"), create(cluster, "replaced"), create(cluster, "deleted"));
            Map<Path, byte[]> lost = new HashMap<>();
            for (BackedUpDatabase database : all) {
                var _ = database.run("us-1", "RPUSH l " + database.name());
                var _ = database.backUp("one");
                Path file = database.filesIn(saved()).getFirst();
                lost.put(file, Files.readAllBytes(file));
                Files.delete(file);
                interruptRestore(cluster, "us-1", database, recordOf(cluster, "us-1", database));
                Await.until(
                        "the restore is stuck",
                        () -> database.lastRestore().path("error").asText().contains("missing"));
            }
            BackedUpDatabase resumed = all.getFirst();
            String backup = resumed.backups().get(0).get("backup_id").asText();
            assertThat(resumed.modifyingState()).isEqualTo("restoring");
            assertThat(resumed.run("us-1", "LLEN l", "SET k v", "PING", "PUBLISH c m"))
                    .containsExactly(RESTORING, RESTORING, "PONG", "0");
            assertThat(resumed.run("us-1", "INFO").getFirst()).contains("redis_version");
            assertThat(ManagementClient.rest(resumed.created(), "rest_token", "['GET','k']")
                            .status())
                    .isEqualTo(503);
            resumed.requestBackup("two").fails(409, "being restored");
            resumed.owner()
                    .delete(BASE + "delete-backup/" + resumed.uuid() + "/" + backup)
                    .fails(409, "being restored");

            Path file = lost.keySet().stream()
                    .filter(path -> path.toString().contains(backup))
                    .findFirst()
                    .orElseThrow();
            Files.write(file, Objects.requireNonNull(lost.get(file)));
            resumed.awaitRestored();
            all.get(1).restore(backup);
            for (BackedUpDatabase database : all.subList(0, 2)) {
                assertThat(database.run("us-1", "LRANGE l 0 -1")).containsExactly("[" + resumed.name() + "]");
            }

            BackedUpDatabase deleted = all.getLast();
            var _ = deleted.owner()
                    .delete(ManagementClient.pathOf(deleted.created()))
                    .ok();
            Await.until(
                    "its record is gone",
                    () -> cluster.node("us-1")
                            .catalog()
                            .records()
                            .get("backups/" + deleted.id())
                            .isEmpty());
        }
    }

    @Test
    void anEmptiedDatabaseWithoutAnyBackupNamesTheWayOut() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with(ManagementClient.SETTINGS)
                .with("raft: {level-max: 3}\nbackup: {folder: " + saved() + "}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            BackedUpDatabase database = create(cluster, "emptied");
            var _ = database.run("us-1", "SET k v");
            var _ = database.backUp("one");
            Files.delete(database.filesIn(saved()).getFirst());
            interruptRestore(cluster, "us-1", database, recordOf(cluster, "us-1", database));
            Await.until(
                    "the restore is stuck",
                    () -> database.lastRestore().path("error").asText().contains("missing"));
            String error = database.lastRestore().path("error").asText();

            database.restore(create(cluster, "empty").backUp("empty"));

            assertThat(database.run("us-1", "DBSIZE", "SET k v")).containsExactly("0", "OK");
            assertThat(error).contains("restore another backup", "empty database");
        }
    }

    @Test
    void aBlockedClientGetsARestoredElement() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(1), folder)) {
            BackedUpDatabase queue = create(cluster, "queue");
            var _ = queue.run("us-1", "RPUSH jobs one", "SETRANGE filler 5000000 x");
            String backup = queue.backUp("one");
            var _ = queue.run("us-1", "FLUSHALL");
            try (Client worker = queue.client("us-1")) {
                CompletableFuture<String> popped =
                        CompletableFuture.supplyAsync(() -> worker.run("BLPOP jobs 0"), Thread::startVirtualThread);
                Await.until(
                        "the worker is blocked",
                        () -> queue.run("us-1", "CLIENT LIST").getFirst().contains("cmd=blpop"));

                queue.restore(backup);

                assertThat(popped.get(30, TimeUnit.SECONDS)).isEqualTo("[jobs, one]");
            }
        }
    }

    @Test
    void aSplitDatabaseIsBackedUpAndRestoredWithAnyLayout() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(1).withGroups(2), folder)) {
            BackedUpDatabase split = create(cluster, "split");
            BackedUpDatabase whole = create(cluster, "whole");
            String[] writes = {
                "SET a:1 1",
                "SET b:1 2",
                "FUNCTION LOAD \"#!lua name=lib\\nredis.register_function('f', function() return 3 end)\""
            };
            var _ = split.run("us-1", writes);
            String before = split.backUp("before the split");
            String main =
                    cluster.node("us-1").router().layouts().now(split.id()).main();
            List<String> place = List.of(
                    "admin",
                    "place-prefix",
                    split.name(),
                    "b:",
                    "--to",
                    main.equals("us/0") ? "us/1" : "us/0",
                    "--admin",
                    cluster.adminUrl("us-1"),
                    "--admin-token",
                    "root-key");
            Await.until("the prefix is placed", () -> CommandLines.run(place).status() == 0);
            String after = split.backUp("after the split");
            assertThat(split.backups().get(0).get("checksums")).hasSize(2);

            for (String backup : List.of(before, after)) {
                for (BackedUpDatabase target : List.of(split, whole)) {
                    var _ = target.run("us-1", "FLUSHALL", "FUNCTION FLUSH", "SET a:old 1", "SET b:old 1");
                    target.restore(backup);
                    assertThat(target.run("us-1", "DBSIZE", "GET a:1", "GET b:1", "FCALL f 1 b:1"))
                            .containsExactly("2", "1", "2", "3");
                }
            }
        }
    }

    @Test
    void dailyBackupsAreMadeOncePerDayAndExpire() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(planOf(1), folder)) {
            BackedUpDatabase database = create(cluster, "daily");
            var _ = database.backUp("by hand");
            var _ = database.owner()
                    .send("PATCH", BASE + "enable-dailybackup/" + database.uuid(), "")
                    .ok();
            Set<String> seen = new HashSet<>(Set.of("by hand"));
            for (int day = 0; day < 3; day++) {
                cluster.setClockAhead("us-1", Duration.ofDays(day));
                Await.until("the backup of day " + day, () -> {
                    JsonNode newest = database.backups().get(0);
                    return newest.get("state").asText().equals("completed")
                            && seen.add(newest.get("name").asText());
                });
            }

            assertThat(database.backups().findValuesAsText("daily_backup")).containsExactly("true", "true", "false");
            Path target = saved();
            Await.until(
                    "the oldest one's file is deleted",
                    () -> database.filesIn(target).size() == 3);
        }
    }

    @Test
    void storageThatIsMissingOrNotSharedIsNamed() throws Exception {
        Path other = Files.createDirectory(folder.resolve("other"));
        try (LocalCluster cluster = LocalCluster.start(planOf(3), folder, List.of())) {
            String target = saved().toString();
            cluster.editConfiguration("us-2", text -> text.replace(target, other.toString()));
            cluster.editConfiguration("us-3", text -> text.replaceAll("backup: .*\n", ""));
            for (String node : cluster.plan().nodes()) {
                cluster.start(node);
            }
            cluster.awaitServing();
            BackedUpDatabase database = create(cluster, "unshared");
            var _ = database.run("us-1", "SET k 1");
            lead(cluster, "us-1");

            database.at("us-3").requestBackup("one").fails(409, "set 'backup.folder' or 'backup.s3.bucket'");
            database.at("us-2").requestBackup("one").fails(409, "all nodes must share one 'backup.folder'");
            assertThat(database.backups().findValuesAsText("state")).containsExactly("failed");

            String backup = database.backUp("two");
            var _ = database.run("us-1", "SET k 2");
            lead(cluster, "us-2");
            database.requestRestore(backup, 50).fails(409, "node us-2 does not see what node us-1 wrote");
            assertThat(database.run("us-1", "GET k")).containsExactly("2");

            var _ = database.owner()
                    .delete(BASE + "delete-backup/" + database.uuid() + "/" + backup)
                    .ok();
            Await.until(
                    "the node that wrote the file deletes it",
                    () -> database.filesIn(Path.of(target)).isEmpty());
        }
    }

    private static void lead(LocalCluster cluster, String node) {
        Await.until(node + " leads", () -> {
            String leader = cluster.awaitLeader("us");
            return leader.equals(node)
                    || cluster.replica(leader, "us").transferLeadership(Optional.of(node), Duration.ofSeconds(5));
        });
        cluster.awaitServing();
    }
}
