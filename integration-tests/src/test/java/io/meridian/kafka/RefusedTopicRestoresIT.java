// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.server.CommandLines;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores of one database that are refused, because the backup's topics do not fit the target. */
@Tag("long")
final class RefusedTopicRestoresIT {
    private static final String NODE = "us-1";

    private LocalCluster cluster;
    private Tenant shop;
    private Tenant copy;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        Path saved = Files.createDirectories(folder.resolve("saved"));
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .withGroups(2)
                .with(ManagementClient.SETTINGS)
                .with("backup: {folder: " + saved + "}");
        cluster = LocalCluster.start(plan, folder);
        shop = new Tenants(cluster).create(NODE, "shop");
        copy = new Tenants(cluster).create(NODE, "copy");
        assertThat(run(copy, "SET own 1")).isEqualTo("OK");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void recordsMustFitTheDiskQuota() throws Exception {
        assertThat(run(shop, "TOPIC.ADD clicks " + "x".repeat(11_000))).isEqualTo("[0, 0]");
        String backup = backUp();
        limitDisk(copy, 10_000);
        limitDisk(shop, 10_000);

        assertRefused(backup, "bytes of disk space, and the database's quota is 10000");
        // A database may exceed its quota a little, and must be able to take its own backup back.
        restore(shop, backup).ok();

        limitDisk(copy, 12_000);
        restore(copy, backup).ok();
        assertThat(run(copy, "XLEN topic:clicks:0")).isEqualTo("1");
    }

    @Test
    void partitionsMustFitTheirQuota() throws Exception {
        assertThat(run(shop, "TOPIC.ADD clicks a")).isEqualTo("[0, 0]");
        String fitting = backUp();
        assertThat(run(shop, "TOPIC.ADD views a")).isEqualTo("[0, 0]");
        String backup = backUp();
        cluster.stop(NODE);
        cluster.editConfiguration(NODE, yaml -> yaml + "\nkafka: {partitions-max: 1}\n");
        cluster.start(NODE);
        cluster.awaitServing();
        new Tenants(cluster).awaitServed(NODE, copy);

        assertRefused(backup, "the backup has 2 partitions, and the database's quota is 1");
        restore(copy, fitting).ok();
    }

    @Test
    void aChangeFeedNeedsADatabaseWithOneHome() throws Exception {
        assertThat(run(shop, "TOPIC.FEED ADD changes *")).isEqualTo("OK");
        String backup = backUp();
        assertThat(run(shop, "TOPIC.FEED DEL changes")).isEqualTo("1");
        String withoutFeed = backUp();
        String main = cluster.node(NODE).router().layouts().now(copy.id()).main();
        List<String> place = List.of(
                "admin",
                "place-prefix",
                copy.name(),
                "b:",
                "--to",
                main.equals("us/0") ? "us/1" : "us/0",
                "--admin",
                cluster.adminUrl(NODE),
                "--admin-token",
                "root-key");
        Await.until("the prefix is placed", () -> CommandLines.run(place).status() == 0);

        assertRefused(backup, "the backup has a change feed, which needs all keys in one group");
        restore(copy, withoutFeed).ok();
    }

    private void assertRefused(String backup, String error) throws Exception {
        restore(copy, backup).fails(409, error);
        assertThat(run(copy, "GET own")).isEqualTo("1");
    }

    private String run(Tenant tenant, String command) throws Exception {
        try (Client client = new Tenants(cluster).client(NODE, tenant)) {
            return client.run(command);
        }
    }

    private ManagementClient root() {
        return ManagementClient.of(cluster, NODE, "root");
    }

    private void limitDisk(Tenant tenant, long bytes) {
        root().send("PATCH", "/v2/redis/database/" + tenant.uuid(), "{'limits':{'topic_disk_bytes':" + bytes + "}}")
                .ok();
    }

    private String backUp() {
        return root().post("/v2/redis/create-backup/" + shop.uuid() + "?wait=50", "{'name':'one'}")
                .headers()
                .firstValue("Meridian-Backup-Id")
                .orElseThrow();
    }

    private ManagementClient.Answer restore(Tenant tenant, String backup) {
        return root().post("/v2/redis/restore-backup/" + tenant.uuid() + "?wait=50", "{'backup_id':'" + backup + "'}");
    }
}
