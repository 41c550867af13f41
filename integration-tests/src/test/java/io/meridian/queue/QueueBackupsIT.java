// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.server.CommandLines;
import io.meridian.store.Store;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue in backups, restores and exports. */
@Tag("long")
final class QueueBackupsIT {
    private static final String NODE = "us-1";

    private final Receiver receiver = Receiver.start();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        receiver.close();
    }

    private ClusterPlan plan() throws IOException {
        return ClusterPlan.oneRegion(1)
                .with(QueueFixture.SETTINGS)
                .with("backup: {archive-interval: 100ms, folder: " + Files.createDirectories(folder.resolve("saved"))
                        + "}");
    }

    private String publishForLater(QueueClient queue, String body) {
        return queue.post("/v2/publish/" + receiver.url("/hook"), body, "Upstash-Delay", "1h")
                .json()
                .get("messageId")
                .asText();
    }

    /** Makes the messages due, and expects that only a resume delivers them. */
    private void assertPausedWith(QueueClient queue, List<String> ids, String... bodies) {
        ids.forEach(
                id -> assertThat(queue.post("/v2/messages/" + id + "/retry", "").status())
                        .isBetween(200, 299));
        assertThat(queue.get("/v2/meridian/overview").ok().get("paused").asBoolean())
                .isTrue();
        assertThat(receiver.requests()).isEmpty();
        assertThat(queue.post("/v2/meridian/resume", "").status()).isBetween(200, 299);
        assertThat(receiver.await(bodies.length))
                .extracting(Receiver.Request::body)
                .containsExactlyInAnyOrder(bodies);
    }

    @Test
    void aDatabasesBackupBringsBackItsQueuePausedAndReportsWhatItDiscards() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder)) {
            Tenant shop = new Tenants(cluster).create(NODE, "shop");
            QueueClient queue = QueueClient.of(cluster, NODE, shop);
            ManagementClient root = ManagementClient.of(cluster, NODE, "root");
            String large = "x".repeat(500_000);
            List<String> ids = List.of(publishForLater(queue, "kept"), publishForLater(queue, large));
            queue.get("/v2/keys").ok();
            sleep(cluster, shop);
            String backup = root.post("/v2/redis/create-backup/" + shop.uuid() + "?wait=50", "{'name':'one'}")
                    .headers()
                    .firstValue("Meridian-Backup-Id")
                    .orElseThrow();
            String later = publishForLater(queue, "later");
            JsonNode rotated = queue.post("/v2/keys/rotate", "").ok();
            sleep(cluster, shop);

            ManagementClient.Answer restored =
                    root.post("/v2/redis/restore-backup/" + shop.uuid() + "?wait=50", "{'backup_id':'" + backup + "'}");

            assertThat(restored.headers().firstValue("Meridian-Discarded-Messages"))
                    .contains("3");
            assertThat(root.get("/v2/redis/restore-backup/" + shop.uuid())
                            .ok()
                            .get("discarded_messages")
                            .asInt())
                    .isEqualTo(3);
            assertThat(root.get("/v2/redis/list-backup/" + shop.uuid())
                            .ok()
                            .get(0)
                            .get("keys")
                            .asInt())
                    .isZero();
            assertThat(queue.get("/v2/keys").ok()).isEqualTo(rotated);
            assertThat(queue.get("/v2/messages/" + later).status()).isEqualTo(404);
            assertPausedWith(queue, ids, "kept", large);
        }
    }

    @Test
    void aRestoredClusterPausesTheQueueOfASleepingDatabase() throws Exception {
        Tenant shop;
        List<String> ids = new ArrayList<>();
        String body = "x".repeat(10_000);
        try (LocalCluster cluster = LocalCluster.start(plan(), folder.resolve("old"))) {
            shop = new Tenants(cluster).create(NODE, "shop");
            QueueClient queue = QueueClient.of(cluster, NODE, shop);
            ids.add(publishForLater(queue, body));
            sleep(cluster, shop);
            Await.until("the group is backed up", () -> admin(cluster, "backup").endsWith("status 0"));
            ids.add(publishForLater(queue, "only in the archive"));
        }

        try (LocalCluster cluster =
                LocalCluster.start(plan().with("cluster: next"), folder.resolve("new"), List.of())) {
            Path config = Files.writeString(folder.resolve("next.yaml"), cluster.configuration(NODE));
            // A repeated restore must compute the same state.
            for (int i = 0; i < 2; i++) {
                assertThat(run("restore", "--config", config.toString(), "--from-cluster", "test"))
                        .contains("databases whose queue starts paused: 1")
                        .endsWith("status 0");
            }
            cluster.start(NODE);
            cluster.awaitServing();
            new Tenants(cluster).awaitServed(NODE, shop);

            assertThat(cluster.node(NODE).store().isAsleep(shop.id())).isTrue();
            assertPausedWith(QueueClient.of(cluster, NODE, shop), ids, body, "only in the archive");
        }
    }

    @Test
    void anExportSaysThatItLacksTheQueueWhichCountsAsMemoryButNotAsKeys() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(), folder)) {
            Tenant shop = new Tenants(cluster).create(NODE, "shop");
            QueueClient queue = QueueClient.of(cluster, NODE, shop);
            var _ = publishForLater(queue, "job".repeat(100_000));
            String key = queue.get("/v2/keys").ok().get("current").asText();
            Path file = folder.resolve("shop.rdb");

            assertThat(admin(cluster, "export", "--database", shop.name(), file.toString()))
                    .contains("queue is not in the file")
                    .endsWith("status 0");

            assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("job", key);
            try (Client client = new Tenants(cluster).client(NODE, shop)) {
                assertThat(client.run("INFO keyspace")).doesNotContain("keys=");
                assertThat(client.run("INFO memory")).containsPattern("used_memory:3\\d{5}\\D");
            }
        }
    }

    private static void sleep(LocalCluster cluster, Tenant tenant) {
        Store store = cluster.node(NODE).store();
        Await.until("the database sleeps", () -> {
            store.replicas().forEach(replica -> replica.sleep().sleep(tenant.id()));
            return store.isAsleep(tenant.id());
        });
    }

    private static String admin(LocalCluster cluster, String... args) {
        List<String> line = new ArrayList<>(List.of(args));
        line.addAll(List.of("--admin", cluster.adminUrl(NODE), "--admin-token", "root-key"));
        return run(line.toArray(String[]::new));
    }

    /** Runs a {@code meridian admin} command, and returns its output followed by its exit status. */
    private static String run(String... args) {
        List<String> line = new ArrayList<>(List.of("admin"));
        line.addAll(List.of(args));
        StringWriter out = new StringWriter();
        int status = CommandLines.run(line, out);
        return out + "status " + status;
    }
}
