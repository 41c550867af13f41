// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Pace;
import io.meridian.cluster.S3Server;
import io.meridian.server.CommandLines;
import io.meridian.store.Replica;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up clusters under load and restores them as new clusters, using the operator's commands. */
final class BackupIT {
    private static final Pattern SUCCEEDED =
            Pattern.compile("meridian_backup_succeeded_timestamp_seconds\\{group=\"us/0\"} [1-9]");
    private static final Pattern ARCHIVED =
            Pattern.compile("meridian_backup_archived_timestamp_seconds\\{group=\"us/0\"} (\\S+)");

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    private record Result(int status, String output) {
        JsonNode row() throws IOException {
            assertThat(status).as(output).isZero();
            return new ObjectMapper().readTree(output).get("rows").get(0);
        }
    }

    /** Sends pipelines of writes as fast as the node accepts them. Every pipeline changes the state. */
    private static final class Load implements AutoCloseable {
        private final AtomicBoolean isRunning = new AtomicBoolean(true);
        private final CompletableFuture<?> writing;

        Load(Client client) {
            List<String> lines = IntStream.range(0, 20)
                    .boxed()
                    .flatMap(i -> Stream.of("INCR n" + i, "SADD s " + i, "SPOP s", "SET k" + i + " v PX 50"))
                    .toList();
            writing = CompletableFuture.runAsync(
                    () -> {
                        try (client) {
                            while (isRunning.get()) {
                                var _ = client.pipeline(lines);
                                Pace.pause();
                            }
                        }
                    },
                    task -> Thread.ofPlatform().start(task));
        }

        @Override
        public void close() {
            isRunning.set(false);
            writing.join();
        }
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    @Tag("long")
    @Tag("scaled")
    void backupUnderLoadAndLeaderLossRecoversToEveryPointAndRestoresUnderNewNames() throws Exception {
        String settings = "raft: {election: 500ms}\nbackup: {archive-interval: 100ms, folder: "
                + Files.createDirectory(folder.resolve("saved")) + "}\n";
        List<ReplicaDigest> history = new ArrayList<>();
        String old;
        JsonNode backup;
        long incarnation;
        String expiry;
        String counted;
        Instant beforeMistake;
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(3).with(settings), folder)) {
            String leader = cluster.awaitLeader("us");
            String other = leader.equals("us-1") ? "us-2" : "us-1";
            old = file(cluster, other);
            awaitArchived(cluster, 1);
            Replica replica = cluster.replica(other, "us");
            try (Load _ = new Load(cluster.client(other))) {
                addDigests(replica, history);
                backup = admin("backup", "--json", "--admin", cluster.adminUrl(other))
                        .row();
                cluster.kill(leader);
                addDigests(replica, history);
            }
            try (Client client = cluster.client(other)) {
                assertThat(client.pipeline(List.of("SET long v EX 3600", "SET brief v PX 1000")))
                        .containsOnly("OK");
                expiry = client.run("PEXPIRETIME long");
                counted = client.run("GET n0");
                beforeMistake = timeBetweenEntries(cluster);
                assertThat(client.run("FLUSHALL")).isEqualTo("OK");
            }
            awaitArchived(cluster, timeBetweenEntries(cluster).toEpochMilli());
            incarnation = replica.incarnation();
        }

        JsonNode checked = admin(
                        "check-backup",
                        "--json",
                        "--config",
                        old,
                        "--backup",
                        backup.get("backup").asText())
                .row();
        assertThat(checked.get("index")).isEqualTo(backup.get("index"));
        assertThat(checked.get("digest")).isEqualTo(backup.get("digest"));
        for (ReplicaDigest recorded : history) {
            JsonNode recovered = admin("check-backup", "--json", "--config", old, "--index", "" + recorded.index())
                    .row();
            assertThat(recovered.get("digest").asText())
                    .isEqualTo(recorded.value().toString());
        }
        assertThat(admin("check-backup", "--json", "--config", old)
                        .row()
                        .get("keys")
                        .asLong())
                .isZero();
        assertThat(admin("backups", "--config", old).output())
                .contains(backup.get("backup").asText())
                .doesNotContain("gap");

        try (Stream<Path> saved = Files.walk(folder.resolve("saved"))) {
            String id = backup.get("backup").asText();
            Files.delete(saved.filter(file -> file.endsWith(id + "/snapshot-0"))
                    .findFirst()
                    .orElseThrow());
        }
        Result damaged = admin("check-backup", "--config", old);
        assertThat(damaged.status()).as(damaged.output()).isEqualTo(65);

        ClusterPlan renamed = new ClusterPlan(List.of("eu"), 3, 0, settings).with("cluster: anew");
        try (LocalCluster cluster = LocalCluster.start(renamed, folder.resolve("first"), List.of())) {
            restore(cluster, "eu-3", beforeMistake);
            // Repeat the restore, like a pod that was interrupted before it recorded the first one.
            restore(cluster, "eu-3", beforeMistake);
            for (String mode : List.of("--json", "--dry-run")) {
                assertThat(admin(
                                        "restore",
                                        mode,
                                        "--config",
                                        file(cluster, "eu-3"),
                                        "--from-cluster",
                                        "test",
                                        "--from-region",
                                        "us")
                                .output())
                        .contains("a restore overwrites nothing");
            }
            Files.move(folder.resolve("first/eu-3"), folder.resolve("spare"));
            restore(cluster, "eu-1", beforeMistake);
            for (String node : renamed.nodes()) {
                cluster.start(node);
            }
            Await.until(
                    "the nodes that were not restored refuse to bootstrap without the data",
                    () -> cluster.replica("eu-2", "eu")
                            .degradation()
                            .orElse("")
                            .contains("node eu-1 with the restored"));
            for (String node : List.of("eu-2", "eu-3")) {
                cluster.stop(node);
            }
            for (String node : List.of("eu-2", "eu-3")) {
                Files.move(folder.resolve("first").resolve(node), folder.resolve("empty-" + node));
                restore(cluster, node, beforeMistake);
                cluster.start(node);
            }
            cluster.awaitServing();
            try (Client client = cluster.client("eu-2")) {
                assertThat(client.run("INCRBY n0 0")).isEqualTo(counted);
                assertThat(client.run("PEXPIRETIME long")).isEqualTo(expiry);
                Await.until("the short-lived key has expired", () -> client.number("EXISTS brief") == 0);
            }
            assertThat(cluster.replica("eu-2", "eu").incarnation()).isNotIn(0L, incarnation);

            // A restored directory cannot be used to join a group that has already bootstrapped.
            cluster.stop("eu-3");
            Files.move(folder.resolve("first/eu-3"), folder.resolve("lost"));
            Files.move(folder.resolve("spare"), folder.resolve("first/eu-3"));
            cluster.start("eu-3");
            Replica late = cluster.replica("eu-3", "eu");
            Path restored = folder.resolve("first/eu-3/store/groups/g-eu_002f0/restored");
            Await.until(
                    "the node waits to be admitted",
                    () -> late.degradation().orElse("").contains("has lost its disk"));
            Await.until("the node has dropped the restored state", () -> Files.notExists(restored));
            assertThat(restored.resolveSibling("replica")).exists();
            assertThat(restored.resolveSibling("snapshot").toFile().list()).isNullOrEmpty();
        }
    }

    @Test
    @Tag("long")
    void twoRegionClusterIsRestoredFromS3AndSurvivesARestart() throws Exception {
        try (S3Server s3 = S3Server.start(folder)) {
            ClusterPlan plan = new ClusterPlan(List.of("us", "eu"), 1, 0, "")
                    .with("backup: {s3: {bucket: %s, endpoint: '%s', access-key: %s, secret-key: %s}}"
                            .formatted(S3Server.BUCKET, s3.endpoint(), S3Server.ACCESS_KEY, S3Server.SECRET_KEY));
            try (LocalCluster cluster = LocalCluster.start(plan, folder.resolve("old"));
                    Client client = cluster.client("us-1")) {
                assertThat(client.run("SET k backed-up")).isEqualTo("OK");
                Result backup = admin("backup", "--admin", cluster.adminUrl("eu-1"));
                assertThat(backup.status()).as(backup.output()).isZero();
                awaitArchived(cluster, 1);
                assertThat(runOperation(cluster.adminUrl("eu-1") + "/backups")).contains("\neu/0 ", "\nus/0 ");
                // The node archives this write when it shuts down.
                assertThat(client.run("APPEND k +archived")).isEqualTo("18");
            }

            try (LocalCluster cluster =
                    LocalCluster.start(plan.with("cluster: anew"), folder.resolve("new"), List.of())) {
                // Under the old name, a node of the old cluster could join the new one.
                String oldName = Files.writeString(
                                folder.resolve("old-name.yaml"),
                                cluster.configuration("us-1").replace("cluster: anew", "cluster: test"))
                        .toString();
                for (String from : List.of("test", "still-older")) {
                    assertThat(admin("restore", "--config", oldName, "--from-cluster", from)
                                    .output())
                            .contains("needs an unused name");
                }
                Path renamed = Files.writeString(
                        folder.resolve("renamed.yaml"),
                        cluster.configuration("us-1").replace("\n  default:\n", "\n  other:\n"));
                assertThat(admin("restore", "--dry-run", "--config", renamed.toString(), "--from-cluster", "test")
                                .output())
                        .contains("id 0 belongs to database 'default'");
                assertThat(folder.resolve("new")).doesNotExist();
                for (String node : plan.nodes()) {
                    Result restored = admin("restore", "--config", file(cluster, node), "--from-cluster", "test");
                    assertThat(restored.status()).as(restored.output()).isZero();
                    assertThat(restored.output())
                            .contains("not restored here: " + (node.equals("us-1") ? "eu/0." : "us/0."));
                    cluster.start(node);
                }
                cluster.awaitServing();
                try (Client client = cluster.client("eu-1")) {
                    assertThat(client.run("APPEND k +new")).isEqualTo("22");
                }
                long incarnation = cluster.replica("us-1", "us").incarnation();
                cluster.stop("us-1");
                cluster.ensureRunning("us-1");

                Replica learner = cluster.replica("eu-1", "us");
                Replica leader = cluster.replica("us-1", "us");
                Await.until(
                        "the learner has the leader's digest",
                        () -> learner.digest().equals(leader.digest()));
                assertThat(leader.incarnation()).isEqualTo(incarnation);
                try (Client client = cluster.client("eu-1")) {
                    assertThat(client.run("GET k")).isEqualTo("backed-up+archived+new");
                }
            }
        }
    }

    @Test
    @Tag("long")
    void timeInAnArchiveGapIsRestoredOnlyIfTheGroupHadNoDatabase() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with("backup: {archive-interval: 100ms, folder: " + Files.createDirectory(folder.resolve("saved"))
                        + "}");
        Instant whileRemoved;
        Instant whileLost;
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("us-1", "add-group?region=us&run=1");
            backUp(cluster);
            operator.runUntilDone("us-1", "remove-group?group=us/1&run=2");
            whileRemoved = timeBetweenEntries(cluster);
            operator.runUntilDone("us-1", "add-group?region=us&run=3");
            backUp(cluster);

            whileLost = timeBetweenEntries(cluster);
            cluster.stop("us-1");
            cluster.loseDisk("us-1");
            cluster.start("us-1");
            cluster.awaitServing();
            backUp(cluster);
        }

        try (LocalCluster cluster = LocalCluster.start(plan.with("cluster: anew"), folder.resolve("new"), List.of())) {
            String config = file(cluster, "us-1");
            Function<Instant, Result> restore = time -> admin(
                    "restore", "--dry-run", "--config", config, "--from-cluster", "test", "--time", time.toString());
            Result removed = restore.apply(whileRemoved);
            assertThat(removed.status()).as(removed.output()).isZero();
            // The database had no keys at its last backup, but may have received some during the gap.
            assertThat(restore.apply(whileLost).output()).contains("us/0/ does not cover");
        }
    }

    private static void backUp(LocalCluster cluster) {
        Result backup = admin("backup", "--admin", cluster.adminUrl("us-1"));
        assertThat(backup.status()).as(backup.output()).isZero();
    }

    /** Records five digests of a replica under load, at increasing indexes. */
    private static void addDigests(Replica replica, List<ReplicaDigest> history) {
        for (int i = 0; i < 5; i++) {
            long wanted = replica.appliedIndex() + ThreadLocalRandom.current().nextInt(2, 20);
            Await.until("more entries are applied", () -> replica.appliedIndex() >= wanted);
            history.add(replica.digest());
        }
    }

    /** Returns a time after all existing entries and before all future ones. */
    private static Instant timeBetweenEntries(LocalCluster cluster) {
        Replica leader = cluster.replica(cluster.awaitLeader("us"), "us");
        long millis = leader.agreedClockMicros() / 1_000;
        Await.until("the agreed wall clock advances", () -> leader.agreedClockMicros() / 1_000 > millis + 5);
        return Instant.ofEpochMilli(millis);
    }

    private void restore(LocalCluster cluster, String node, Instant time) throws IOException {
        var _ = admin(
                        "restore",
                        "--json",
                        "--config",
                        file(cluster, node),
                        "--from-cluster",
                        "test",
                        "--from-region",
                        "us",
                        "--time",
                        time.toString())
                .row();
    }

    private String file(LocalCluster cluster, String node) throws IOException {
        return Files.writeString(Files.createTempFile(folder, node, ".yaml"), cluster.configuration(node))
                .toString();
    }

    private static Result admin(String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = CommandLines.create()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(Stream.of("admin"), Stream.of(args)).toArray(String[]::new));
        return new Result(status, status == 0 ? out.toString() : out + err.toString());
    }

    private void awaitArchived(LocalCluster cluster, long millis) {
        Await.until("the archive reaches " + millis, () -> {
            URI metrics = URI.create(cluster.adminUrl(cluster.awaitLeader("us")) + "/metrics");
            String all = send(HttpRequest.newBuilder(metrics)).body();
            Matcher archived = ARCHIVED.matcher(all);
            return archived.find()
                    && Double.parseDouble(archived.group(1)) * 1_000 >= millis
                    && SUCCEEDED.matcher(all).find();
        });
    }

    private String runOperation(String url) {
        HttpRequest.Builder operationRequest = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Bearer none")
                .POST(HttpRequest.BodyPublishers.noBody());
        AtomicReference<HttpResponse<String>> answer = new AtomicReference<>();
        Await.until(
                "the operation finishes",
                () -> answer.updateAndGet(_ -> send(operationRequest)).statusCode() != 202);
        return answer.get().body();
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }
}
