// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.server.CommandLines;
import io.meridian.store.Replica;
import io.meridian.store.log.Folders;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics in backups, restores and exports, with Java clients. */
@Tag("long")
final class TopicBackupsIT {
    private static final String NODE = "us-1";
    private static final TopicPartition CLICKS = new TopicPartition("clicks", 0);

    /** Three records fit into a segment. */
    private static final String PADDING = ".".repeat(300_000);

    @TempDir
    private Path folder;

    private ClusterPlan plan(ClusterPlan base) throws IOException {
        Path saved = Files.createDirectories(folder.resolve("saved"));
        return KafkaFixture.plan(
                base.with(ManagementClient.SETTINGS).with("backup: {archive-interval: 100ms, folder: " + saved + "}"));
    }

    private static List<String> values(String word, int count) {
        return IntStream.range(0, count).mapToObj(i -> word + i).toList();
    }

    private static void createTopic(KafkaClients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            NewTopic topic = new NewTopic(CLICKS.topic(), 1, (short) 1).configs(Map.of("segment.bytes", "1048576"));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    /** Returns the values, which are stored with padding. */
    private static List<String> produce(KafkaClients clients, String word, int count) throws Exception {
        try (KafkaProducer<String, String> producer = clients.producer()) {
            for (String value : values(word, count)) {
                producer.send(new ProducerRecord<>(CLICKS.topic(), value + PADDING))
                        .get();
            }
        }
        return values(word, count);
    }

    private static KafkaProducer<String, String> sendInTransaction(KafkaClients clients, String value)
            throws Exception {
        KafkaProducer<String, String> producer =
                clients.with("transactional.id", "orders").producer();
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(CLICKS.topic(), value + PADDING)).get();
        return producer;
    }

    /** Reads the committed records, checks their padding, and returns the rest. */
    private static List<String> consume(KafkaClients clients) {
        try (KafkaConsumer<String, String> consumer =
                clients.with("isolation.level", "read_committed").consumer()) {
            consumer.assign(List.of(CLICKS));
            return readToEnd(consumer);
        }
    }

    private static List<String> readToEnd(KafkaConsumer<String, String> consumer) {
        long end = Objects.requireNonNull(consumer.endOffsets(List.of(CLICKS)).get(CLICKS));
        List<String> read = new ArrayList<>();
        Await.until("the consumer reaches offset " + end, () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                read.add(record.value().replace(PADDING, ""));
            }
            return consumer.position(CLICKS) >= end;
        });
        return read;
    }

    private static void commit(KafkaClients clients, long offset) {
        try (KafkaConsumer<String, String> consumer =
                clients.with("group.id", "readers").consumer()) {
            consumer.commitSync(Map.of(CLICKS, new OffsetAndMetadata(offset)));
        }
    }

    private static long committed(KafkaClients clients) {
        try (KafkaConsumer<String, String> consumer =
                clients.with("group.id", "readers").consumer()) {
            return Objects.requireNonNull(consumer.committed(Set.of(CLICKS)).get(CLICKS))
                    .offset();
        }
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    @Test
    void aRestoredClusterHasTheRecordsOfItsBackupAndItsArchiveOnEveryNode() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(2));
        List<String> expected;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            KafkaFixture.awaitTopics(cluster, NODE);
            KafkaClients clients = KafkaClients.of(cluster, NODE);
            createTopic(clients);
            expected = produce(clients, "saved", 4);
            backUpGroups(cluster);
            expected = concat(expected, produce(clients, "archived", 4));
            try (KafkaProducer<String, String> producer = sendInTransaction(clients, "aborted")) {
                producer.abortTransaction();
            }
            commit(clients, 6);
            awaitArchive(cluster, "us/0");
            assertThat(admin(
                            cluster,
                            "export",
                            "--database",
                            "default",
                            folder.resolve("default.rdb").toString()))
                    .contains("topics are not in the file")
                    .doesNotContain("queue")
                    .endsWith("status 0");
        }

        try (LocalCluster cluster = restore(plan)) {
            for (String node : plan.nodes()) {
                assertThat(cluster.node(node).store().segments().stats().files())
                        .isEqualTo(3);
                assertThat(consume(KafkaClients.of(cluster, node))).isEqualTo(expected);
            }
            KafkaClients clients = KafkaClients.of(cluster, NODE);
            assertThat(committed(clients)).isEqualTo(6);
            List<String> later = produce(clients, "later", 2);
            assertThat(consume(clients)).isEqualTo(concat(expected, later));
            backUpGroups(cluster);
        }
    }

    @Test
    void recordsThatHaveMovedSinceTheBackupAreRestoredFromTheirFormerGroup() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(1).withGroups(2));
        List<String> expected;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            KafkaFixture.awaitTopics(cluster, NODE);
            KafkaClients clients = KafkaClients.of(cluster, NODE);
            createTopic(clients);
            expected = produce(clients, "saved", 4);
            backUpGroups(cluster);
            expected = concat(expected, produce(clients, "archived", 3));
            assertThat(admin(cluster, "move-database", "default", "--to", "us/1", "--pause-ms", "20000"))
                    .endsWith("status 0");
            expected = concat(expected, produce(clients, "moved", 3));
            awaitArchive(cluster, "us/0");
            awaitArchive(cluster, "us/1");
            Await.until(
                    "the new group backs up the records",
                    () -> !backupsWithRecords("us/1").isEmpty());
        }
        // As if the cluster had been lost before that backup.
        for (Path backup : backupsWithRecords("us/1")) {
            Folders.deleteAll(backup);
        }

        try (LocalCluster cluster = restore(plan)) {
            assertThat(consume(KafkaClients.of(cluster, NODE))).isEqualTo(expected);
        }
    }

    private List<Path> backupsWithRecords(String group) {
        try (Stream<Path> files = Files.walk(folder.resolve("saved/test").resolve(group))) {
            return files.filter(
                            file -> Files.exists(file.resolve("description")) && Files.exists(file.resolve("segments")))
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of(); // a file was renamed during the walk
        }
    }

    @Test
    void aSegmentThatEveryReplicaLacksIsLeftOutAndReported() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(3));
        String lost = "offsets 0 to 0 of database 0";
        List<String> expected;
        Tenant shop;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            KafkaFixture.awaitTopics(cluster, NODE);
            backUpGroups(cluster);
            shop = new Tenants(cluster).create(NODE, "shop");
            createTopic(clientsOf(cluster, NODE, shop));
            var _ = produce(clientsOf(cluster, NODE, shop), "intact", 1);
            createTopic(KafkaClients.of(cluster, NODE));
            expected = produce(KafkaClients.of(cluster, NODE), "saved", 4).subList(1, 4);
            for (String node : plan.nodes()) {
                damageFirstSegment(cluster, node, 0, 0);
            }

            cluster.stop("us-3");
            Await.until(
                    "the backup fails, because the stopped node may have the segment",
                    () -> admin(cluster, "backup").contains("a segment of database 0 cannot be read"));
            cluster.start("us-3");
            backUpGroups(cluster);

            assertThat(admin(cluster, "backup")).contains(lost);
            Path config = Files.writeString(folder.resolve("old.yaml"), cluster.configuration(NODE));
            assertThat(run("backups", "--config", config.toString())).contains(lost);
            assertThat(run("check-backup", "--config", config.toString()))
                    .contains(lost)
                    .endsWith("status 65");
        }

        try (LocalCluster cluster = restore(plan, List.of("restore"), lost)) {
            new Tenants(cluster).awaitServed(NODE, shop);
            assertThat(consume(clientsOf(cluster, NODE, shop))).containsExactly("intact0");
            KafkaClients clients = KafkaClients.of(cluster, NODE);
            expected = concat(expected, produce(clients, "later", 1));
            try (KafkaConsumer<String, String> consumer = clients.consumer()) {
                consumer.assign(List.of(CLICKS));
                consumer.seek(CLICKS, 0);
                assertThatThrownBy(() -> readToEnd(consumer)).hasMessageContaining("corrupt message");
                consumer.seek(CLICKS, 1);
                assertThat(readToEnd(consumer)).isEqualTo(expected);
            }
            backUpGroups(cluster);
            assertThat(admin(cluster, "backup")).contains(lost);
        }
    }

    /** Neither this version at level 3 nor 0.3.0 could restore it, and 0.3.0 would list it as complete. */
    @Test
    void belowLevel4ADatabasesBackupDoesNotLeaveOutRecords() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(1).with("raft: {level-max: 3}"));
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            Tenant shop = new Tenants(cluster).create(NODE, "shop");
            createTopic(clientsOf(cluster, NODE, shop));
            var _ = produce(clientsOf(cluster, NODE, shop), "saved", 3);
            damageFirstSegment(cluster, NODE, shop.id(), 2_000);

            assertThatThrownBy(() -> backUp(cluster, shop)).hasMessageContaining("only from feature level 4");
        }
    }

    @Test
    void aDatabasesBackupLeavesOutLostRecordsAndSaysSo() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(1));
        String lost = "offsets 1 to 1 of clicks-0";
        Tenant copy;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            backUpGroups(cluster);
            Tenant shop = new Tenants(cluster).create(NODE, "shop");
            copy = new Tenants(cluster).create(NODE, "copy");
            createTopic(clientsOf(cluster, NODE, shop));
            try (KafkaProducer<String, String> producer =
                    clientsOf(cluster, NODE, shop).producer()) {
                // Small batches, so that one log entry loads those on both sides of the lost one.
                for (String value : List.of("before", PADDING.repeat(3) + ".", "after")) {
                    producer.send(new ProducerRecord<>(CLICKS.topic(), value)).get();
                }
            }
            damageFirstSegment(cluster, NODE, shop.id(), 2_000);

            String backup = backUp(cluster, shop);

            ManagementClient root = ManagementClient.of(cluster, NODE, "root");
            assertThat(root.get("/v2/redis/list-backup/" + shop.uuid())
                            .json()
                            .at("/0/warning")
                            .asText())
                    .contains(lost);
            assertThat(restore(cluster, copy, backup).headers().firstValue("Meridian-Warning"))
                    .hasValueSatisfying(warning -> assertThat(warning).contains(lost));
            cluster.stop(NODE);
            cluster.start(NODE);
            new Tenants(cluster).awaitServed(NODE, copy);
            lacksOnlyTheSecondRecord(clientsOf(cluster, NODE, copy));
            awaitArchive(cluster, "us/0", "offsets 1 to 1 of database " + copy.id());
        }

        // The group's archive has the restore, and so the same hole.
        try (LocalCluster cluster = restore(plan, List.of("restore"), "offsets 1 to 1 of database " + copy.id())) {
            new Tenants(cluster).awaitServed(NODE, copy);
            lacksOnlyTheSecondRecord(clientsOf(cluster, NODE, copy));
        }
    }

    private static void lacksOnlyTheSecondRecord(KafkaClients clients) {
        try (KafkaConsumer<String, String> consumer = clients.consumer()) {
            consumer.assign(List.of(CLICKS));
            consumer.seek(CLICKS, 0);
            List<String> read = new ArrayList<>();
            assertThatThrownBy(() -> Await.until("the consumer fails", () -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
                        return false;
                    }))
                    .hasMessageContaining("corrupt message");
            assertThat(read).containsExactly("before");
            consumer.seek(CLICKS, 2);
            assertThat(readToEnd(consumer)).containsExactly("after");
        }
    }

    /** Damages the only full segment. The snapshot keeps a restart from writing it again from the log. */
    private void damageFirstSegment(LocalCluster cluster, String node, int database, long position) throws IOException {
        Replica replica = cluster.replica(node, "us");
        long index = cluster.replica(cluster.awaitLeader("us"), "us").appliedIndex();
        Await.until(node + " has all records", () -> replica.appliedIndex() >= index);
        Await.until(node + " has a snapshot", () -> {
            CompletableFuture<Boolean> isSaved = new CompletableFuture<>();
            replica.snapshot(isSaved::complete);
            return isSaved.join();
        });
        try (Stream<Path> files = Files.walk(folder.resolve("old").resolve(node))) {
            Path full = files.filter(file -> file.getFileName().toString().startsWith("db-" + database + "-"))
                    .filter(file -> file.toFile().length() > 3L * PADDING.length())
                    .findFirst()
                    .orElseThrow();
            try (FileChannel file = FileChannel.open(full, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(1_000), position);
            }
        }
    }

    @Test
    void aDatabaseReturnsToItsBackupWhileItsClientsRun() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(2));
        Tenant shop;
        List<String> expected;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            shop = new Tenants(cluster).create(NODE, "shop");
            KafkaClients clients = clientsOf(cluster, NODE, shop);
            createTopic(clients);
            List<String> saved = produce(clients, "saved", 4);
            commit(clients, 2);
            backUpGroups(cluster);
            try (KafkaProducer<String, String> open = sendInTransaction(clients, "undecided");
                    KafkaConsumer<String, String> ahead =
                            clients.with("auto.offset.reset", "none").consumer()) {
                String backup = backUp(cluster, shop);
                var _ = produce(clients, "discarded", 3);
                commit(clients, 7);
                ahead.assign(List.of(CLICKS));
                ahead.seekToBeginning(List.of(CLICKS));
                assertThat(readToEnd(ahead)).hasSize(8);

                assertThat(restore(cluster, shop, backup).headers().firstValue("Meridian-Replaced-Topics"))
                        .contains("1");

                expected = concat(saved, produce(clients, "later", 5));
                assertThatThrownBy(() -> readToEnd(ahead)).isInstanceOf(LogTruncationException.class);
                assertThatThrownBy(open::commitTransaction).isInstanceOf(KafkaException.class);
            }
            try (KafkaProducer<String, String> successor = sendInTransaction(clients, "committed")) {
                successor.commitTransaction();
            }
            expected = concat(expected, List.of("committed"));
            assertThat(committed(clients)).isEqualTo(2);
            for (String node : plan.nodes()) {
                assertThat(consume(clientsOf(cluster, node, shop))).isEqualTo(expected);
            }
            awaitArchive(cluster, "us/0");
        }

        // The group's archive has the restored records too.
        try (LocalCluster cluster = restore(plan)) {
            new Tenants(cluster).awaitServed(NODE, shop);
            assertThat(consume(clientsOf(cluster, NODE, shop))).isEqualTo(expected);
        }
    }

    @Test
    void aClusterThatIsRestoredIntoTheMiddleOfADatabasesRestoreFinishesIt() throws Exception {
        ClusterPlan plan = plan(ClusterPlan.oneRegion(2));
        Tenant shop;
        List<String> saved;
        long middle;
        try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"))) {
            shop = new Tenants(cluster).create(NODE, "shop");
            KafkaClients clients = clientsOf(cluster, NODE, shop);
            createTopic(clients);
            saved = produce(clients, "saved", 20);
            String backup = backUp(cluster, shop);
            var _ = produce(clients, "discarded", 2);
            backUpGroups(cluster);
            long before = cluster.replica(NODE, "us").appliedIndex();
            var _ = restore(cluster, shop, backup).ok();
            // Each record is staged by an entry of its own.
            middle = (before + cluster.replica(NODE, "us").appliedIndex()) / 2;
            awaitArchive(cluster, "us/0");
        }

        try (LocalCluster cluster = restore(plan, List.of("restore --group us/0 --index " + middle), "us/0")) {
            new Tenants(cluster).awaitServed(NODE, shop);
            ManagementClient root = ManagementClient.of(cluster, NODE, "root");
            Await.until(
                    "the database's restore is completed",
                    () -> root.get("/v2/redis/restore-backup/" + shop.uuid())
                            .json()
                            .path("state")
                            .asText()
                            .equals("completed"));
            for (String node : plan.nodes()) {
                assertThat(consume(clientsOf(cluster, node, shop))).isEqualTo(saved);
                Await.until(
                        "only the restored segments have files",
                        () -> cluster.node(node).store().segments().stats().files() == 7);
            }
        }
    }

    @Test
    void aDatabasesBackupsSharePiecesWhichAreRepairedAndDeletedWithIt() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(plan(ClusterPlan.oneRegion(1)), folder)) {
            Tenant shop = new Tenants(cluster).create(NODE, "shop");
            Tenant copy = new Tenants(cluster).create(NODE, "copy");
            KafkaClients clients = clientsOf(cluster, NODE, shop);
            KafkaClients ofCopy = clientsOf(cluster, NODE, copy);
            ManagementClient root = ManagementClient.of(cluster, NODE, "root");
            createTopic(clients);
            createTopic(ofCopy);
            List<String> saved = produce(clients, "saved", 4);
            List<String> own = produce(ofCopy, "own", 1);
            String first = backUp(cluster, shop);
            List<Path> shared = pieces(shop);
            saved = concat(saved, produce(clients, "more", 1));
            String second = backUp(cluster, shop);
            assertThat(pieces(shop)).hasSize(3).containsAll(shared);

            Files.writeString(shared.getFirst(), "damaged");
            assertThat(restore(cluster, copy, second).status()).isEqualTo(409);
            assertThat(consume(ofCopy)).isEqualTo(own);
            String repaired = backUp(cluster, shop);
            restore(cluster, copy, repaired).ok();
            assertThat(consume(ofCopy)).isEqualTo(saved);

            try (Admin admin = clients.admin()) {
                admin.deleteRecords(Map.of(CLICKS, RecordsToDelete.beforeOffset(3)))
                        .all()
                        .get();
            }
            String last = backUp(cluster, shop);
            for (String backup : List.of(first, second, repaired)) {
                root.delete("/v2/redis/delete-backup/" + shop.uuid() + "/" + backup)
                        .ok();
            }
            Await.until(
                    "only the open segment's pieces remain",
                    () -> pieces(shop).stream().allMatch(piece -> piece.toFile().length() < 3L * PADDING.length()));
            restore(cluster, copy, last).ok();
            assertThat(consume(ofCopy)).isEqualTo(saved.subList(3, 5));

            root.delete("/v2/redis/database/" + shop.uuid()).ok();
            Await.until("the database's files are deleted", () -> !Files.exists(folderOf(shop)));
        }
    }

    private static KafkaClients clientsOf(LocalCluster cluster, String node, Tenant tenant) {
        return SaslUser.of(tenant).on(KafkaClients.of(cluster, node), SaslUser.PLAIN);
    }

    private Path folderOf(Tenant tenant) {
        return folder.resolve("saved/test/_databases").resolve(tenant.uuid());
    }

    private List<Path> pieces(Tenant tenant) {
        try (Stream<Path> files = Files.list(folderOf(tenant).resolve("segments"))) {
            return files.toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String backUp(LocalCluster cluster, Tenant tenant) {
        ManagementClient.Answer answer = ManagementClient.of(cluster, NODE, "root")
                .post("/v2/redis/create-backup/" + tenant.uuid() + "?wait=50", "{'name':'one'}");
        assertThat(answer.headers().firstValue("Meridian-State"))
                .as(answer.toString())
                .contains("completed");
        return answer.headers().firstValue("Meridian-Backup-Id").orElseThrow();
    }

    private static ManagementClient.Answer restore(LocalCluster cluster, Tenant tenant, String backup) {
        return ManagementClient.of(cluster, NODE, "root")
                .post("/v2/redis/restore-backup/" + tenant.uuid() + "?wait=50", "{'backup_id':'" + backup + "'}");
    }

    private LocalCluster restore(ClusterPlan plan) throws Exception {
        return restore(plan, List.of("check-backup", "restore"), "us/0");
    }

    /** Runs commands on each node of a new cluster, expects a text in their output, and starts the nodes. */
    private LocalCluster restore(ClusterPlan plan, List<String> commands, String output) throws Exception {
        LocalCluster cluster = LocalCluster.start(plan.with("cluster: next"), folder.resolve("new"), List.of());
        try {
            for (String node : plan.nodes()) {
                Path config = Files.writeString(folder.resolve(node + ".yaml"), cluster.configuration(node));
                for (String command : commands) {
                    List<String> line = concat(
                            List.of(command.split(" ")),
                            List.of("--config", config.toString(), "--from-cluster", "test"));
                    assertThat(run(line.toArray(String[]::new)))
                            .contains(output)
                            .endsWith("status 0");
                }
            }
            for (String node : plan.nodes()) {
                cluster.start(node);
            }
            cluster.awaitServing();
            return cluster;
        } catch (Exception | AssertionError failed) {
            cluster.close();
            throw failed;
        }
    }

    private void awaitArchive(LocalCluster cluster, String group) throws IOException {
        awaitArchive(cluster, group, "status 0");
    }

    private void awaitArchive(LocalCluster cluster, String group, String outputOfCheck) throws IOException {
        long index = cluster.plan().nodes().stream()
                .mapToLong(node ->
                        cluster.node(node).store().replica(group).orElseThrow().appliedIndex())
                .max()
                .orElseThrow();
        Path config = Files.writeString(folder.resolve("old.yaml"), cluster.configuration(NODE));
        Await.until(
                "the archive of " + group + " reaches index " + index,
                () -> run("check-backup", "--config", config.toString(), "--group", group, "--index", "" + index)
                        .contains(outputOfCheck));
    }

    private static void backUpGroups(LocalCluster cluster) {
        Await.until("the groups are backed up", () -> admin(cluster, "backup").endsWith("status 0"));
    }

    private static String admin(LocalCluster cluster, String... args) {
        List<String> line = new ArrayList<>(List.of(args));
        line.addAll(List.of("--admin", cluster.adminUrl(NODE), "--admin-token", "root-key"));
        return run(line.toArray(String[]::new));
    }

    /** Runs a {@code meridian admin} command, and returns its output followed by its exit status. */
    private static String run(String... args) {
        StringWriter out = new StringWriter();
        int status = CommandLines.run(concat(List.of("admin"), List.of(args)), out);
        return out + "status " + status;
    }
}
