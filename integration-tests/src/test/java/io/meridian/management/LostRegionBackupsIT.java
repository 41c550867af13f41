// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a database's backups when a region is lost. Region ap has the metadata group. */
final class LostRegionBackupsIT {
    @TempDir
    private Path folder;

    private ClusterPlan plan() throws IOException {
        return new ClusterPlan(List.of("ap", "eu"), 1, 0, "")
                // Operator sends the token "none".
                .with(ManagementClient.SETTINGS.replace("root-key", "none"))
                .with("raft: {election: 700ms}")
                .with("backup: {folder: " + Files.createDirectory(folder.resolve("saved")) + "}");
    }

    private static BackedUpDatabase create(LocalCluster cluster, String label, String placement) {
        ManagementClient alice = ManagementClient.of(cluster, "ap-1", "alice");
        JsonNode created = alice.post("/v2/redis/database", "{'name':'" + label + "'," + placement + "}")
                .ok();
        return new BackedUpDatabase(cluster, alice, created);
    }

    private static ManagementClient.Answer deleteBackup(BackedUpDatabase database, String backup) {
        return database.owner().delete(BackedUpDatabase.BASE + "delete-backup/" + database.uuid() + "/" + backup);
    }

    @Test
    @Tag("long")
    void aDeleteDoesNotTakeTheLastCopyWithIt() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder)) {
            BackedUpDatabase notes = create(cluster, "notes", "'primary_region':'eu'");
            var _ = notes.run("eu-1", "SET k v");
            String backup = notes.backUp("only");
            String path = ManagementClient.pathOf(notes.created());
            cluster.kill("eu-1");

            notes.owner().delete(path).fails(409, "its backups may be its only copy");

            BackedUpDatabase copy = create(cluster, "copy", "'primary_region':'ap'");
            copy.restore(backup);
            assertThat(copy.run("ap-1", "GET k")).containsExactly("v");
            var _ = deleteBackup(notes, backup).ok();
            notes.owner().delete(path).fails(504, "no longer accepts clients");
        }
    }

    @Test
    @Tag("long")
    void aCompletedBackupThatTheSurvivorsKnowAsPendingIsNotTakenAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder);
                Operator operator = new Operator(cluster)) {
            BackedUpDatabase shop = create(cluster, "shop", "'primary_region':'ap','read_regions':['eu']");
            var _ = shop.run("eu-1", "SET k before");
            // The backup waits for this walk.
            try (var _ = cluster.replica("ap-1", "ap")
                    .awaitWalk(shop.id(), Duration.ofMinutes(1), () -> {})
                    .orElseThrow()) {
                var _ = shop.owner()
                        .post(BackedUpDatabase.BASE + "create-backup/" + shop.uuid() + "?wait=0", "{'name':'one'}")
                        .ok();
                awaitOldest(shop.at("eu-1"), "pending");
                assertThat(shop.run("ap-1", "SET marker 1", "WAITAOF 1 1 20000"))
                        .endsWith("[1, 1]");
                cluster.stop("eu-1");
            }
            awaitOldest(shop, "completed");
            String backup = shop.backups().get(0).get("backup_id").asText();
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            BackedUpDatabase survivor = shop.at("eu-1");
            awaitOldest(survivor, "failed");
            var _ = survivor.run("eu-1", "SET k after");
            var _ = survivor.backUp("two");
            cluster.start("ap-1");

            awaitOldest(survivor, "completed");
            survivor.restore(backup);
            assertThat(survivor.run("eu-1", "GET k")).containsExactly("before");
        }
    }

    @Test
    @Tag("long")
    void aRepeatedRequestDoesNotReplaceABackupThatOnlyTheLostRegionListed() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder);
                Operator operator = new Operator(cluster)) {
            BackedUpDatabase shop = create(cluster, "shop", "'primary_region':'ap','read_regions':['eu']");
            var _ = shop.run("eu-1", "SET k before");
            cluster.stop("eu-1");
            String backup = withKey(shop).backUp("one");
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            BackedUpDatabase survivor = shop.at("eu-1");
            var _ = survivor.run("eu-1", "SET k after");
            var _ = withKey(survivor).requestBackup("one");
            awaitOldest(survivor, "failed");
            cluster.start("ap-1");

            awaitOldest(survivor, "completed");
            survivor.restore(backup);
            assertThat(survivor.run("eu-1", "GET k")).containsExactly("before");
        }
    }

    @Test
    @Tag("long")
    void aDailyBackupThatAFailoverInterruptsIsTakenAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder);
                Operator operator = new Operator(cluster)) {
            BackedUpDatabase shop = create(cluster, "shop", "'primary_region':'ap','read_regions':['eu']");
            try (var _ = cluster.replica("ap-1", "ap")
                    .awaitWalk(shop.id(), Duration.ofMinutes(1), () -> {})
                    .orElseThrow()) {
                var _ = shop.owner()
                        .send("PATCH", BackedUpDatabase.BASE + "enable-dailybackup/" + shop.uuid(), "")
                        .ok();
                awaitOldest(shop.at("eu-1"), "pending");
                assertThat(shop.run("ap-1", "SET k saved", "WAITAOF 1 1 20000")).endsWith("[1, 1]");
                cluster.stop("eu-1");
            }
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            BackedUpDatabase survivor = shop.at("eu-1");
            Await.until(
                    "the day has a backup",
                    Duration.ofMinutes(2),
                    () -> survivor.backups().path(0).path("state").asText().equals("completed"));

            var _ = survivor.run("eu-1", "SET k later");
            survivor.restore(survivor.backups().get(0).get("backup_id").asText());
            assertThat(survivor.run("eu-1", "GET k")).containsExactly("saved");
        }
    }

    private static BackedUpDatabase withKey(BackedUpDatabase database) {
        return new BackedUpDatabase(
                database.cluster(), database.owner().with("Idempotency-Key", "once"), database.created());
    }

    private static void awaitOldest(BackedUpDatabase database, String state) {
        Await.until("the oldest backup is " + state, () -> {
            JsonNode all = database.backups();
            return all.path(all.size() - 1).path("state").asText().equals(state);
        });
    }

    @Test
    @Tag("long")
    void aBackupThatOnlyTheLostRegionListedReturnsAndADeletedOneDoesNot() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder);
                Operator operator = new Operator(cluster)) {
            BackedUpDatabase shop = create(cluster, "shop", "'primary_region':'ap','read_regions':['eu']");
            var _ = shop.run("eu-1", "SET k before");
            String deleted = shop.backUp("deleted");
            BackedUpDatabase inEu = shop.at("eu-1");
            Await.until("eu lists it", () -> inEu.backups().toString().contains("completed"));
            cluster.stop("eu-1");
            var _ = shop.run("ap-1", "SET k during");
            String lost = shop.backUp("lost");
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            BackedUpDatabase survivor = shop.at("eu-1");
            var _ = deleteBackup(survivor, deleted).ok();

            cluster.start("ap-1");

            Await.until(
                    "the backup is listed", () -> survivor.backups().toString().contains(lost));
            assertThat(survivor.backups()).hasSize(1);
            survivor.restore(lost);
            assertThat(survivor.run("eu-1", "GET k")).containsExactly("during");
        }
    }
}
