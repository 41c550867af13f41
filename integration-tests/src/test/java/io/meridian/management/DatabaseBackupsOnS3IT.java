// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.S3Server;
import io.meridian.control.backup.BackupSettings;
import io.meridian.control.backup.Targets;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.backup.Target;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the backups of single databases in a real S3 server, below a key prefix. */
@Tag("long")
final class DatabaseBackupsOnS3IT {
    @TempDir
    private Path folder;

    @Test
    void backupsAreCreatedListedRestoredAndDeleted() throws Exception {
        try (S3Server s3 = S3Server.start(folder);
                LocalCluster cluster = LocalCluster.start(planWith(s3), folder.resolve("nodes"))) {
            Path objects = folder.resolve("buckets").resolve(S3Server.BUCKET).resolve("some/prefix");
            ManagementClient alice = ManagementClient.of(cluster, "eu-1", "alice");
            BackedUpDatabase shop = BackedUpDatabase.create(cluster, alice, "shop", "");
            String empty = shop.backUp("empty");
            var _ = shop.run("us-1", "SETRANGE large 9000000 x", "HSET h a 1", "SELECT 2", "RPUSH l a b");
            String[] reads = {"STRLEN large", "GETRANGE large -1 -1", "HGET h a", "DBSIZE", "SELECT 2", "LLEN l"};
            List<String> before = shop.run("us-1", reads);
            List<Path> ofEmpty = shop.filesIn(objects);

            String full = shop.backUp("full");

            assertThat(shop.at("us-1").backups().findValuesAsText("backup_id")).containsExactly(full, empty);
            assertThat(shop.filesIn(objects)).as("three chunks").hasSize(ofEmpty.size() + 3);
            shop.restore(empty);
            assertThat(shop.run("us-1", "DBSIZE")).containsExactly("0");
            shop.restore(full);
            assertThat(shop.run("eu-1", reads)).isEqualTo(before);

            // Another group's leader reads what us-1 has written.
            BackedUpDatabase copy = new BackedUpDatabase(
                    cluster,
                    alice,
                    alice.post("/v2/redis/database", "{'name':'copy','primary_region':'eu','read_regions':['us']}")
                            .ok());
            copy.restore(full);
            assertThat(copy.run("eu-1", reads)).isEqualTo(before);

            var _ = copy.run("eu-1", "HSET h a 2");
            Path chunk = shop.filesIn(objects).stream()
                    .filter(file -> !ofEmpty.contains(file))
                    .findFirst()
                    .orElseThrow();
            // Through the server, which caches what its folder has.
            NodeConfig config = ConfigLoader.parse("us-1", cluster.configuration("us-1"), folder, Map.of())
                    .config();
            try (Target target =
                    Targets.openToRead(config.backup().orElseThrow().location(), BackupSettings.Encryption.NONE)) {
                target.delete(objects.relativize(chunk).toString());
            }
            copy.requestRestore(full, 50).fails(409, "changed nothing: a file of the backup is damaged or missing");
            assertThat(copy.run("eu-1", "HGET h a")).containsExactly("2");

            var _ = alice.delete(BackedUpDatabase.BASE + "delete-backup/" + shop.uuid() + "/" + full)
                    .ok();
            assertThat(shop.backups().findValuesAsText("backup_id")).containsExactly(empty);
            Await.until(
                    "the backup's objects are deleted",
                    () -> shop.filesIn(objects).equals(ofEmpty));
            assertThat(ofEmpty).isNotEmpty();
            var _ = alice.delete(ManagementClient.pathOf(shop.created())).ok();
            Await.until(
                    "the database's objects are deleted",
                    () -> shop.filesIn(objects).isEmpty());
        }
    }

    private static ClusterPlan planWith(S3Server s3) {
        return new ClusterPlan(List.of("us", "eu"), 1, 0, "")
                .with(ManagementClient.SETTINGS)
                .with("backup: {s3: {bucket: %s, prefix: some/prefix, endpoint: '%s', access-key: %s, secret-key: %s}}"
                        .formatted(S3Server.BUCKET, s3.endpoint(), S3Server.ACCESS_KEY, S3Server.SECRET_KEY));
    }
}
