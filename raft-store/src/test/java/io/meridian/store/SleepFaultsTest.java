// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static io.meridian.store.SleepingCluster.VALUE;
import static io.meridian.store.SleepingCluster.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.proto.Epoch;
import io.meridian.proto.TermEnd;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SleepFaultsTest {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aSleeperWithSegmentsGetsItsLostFileFromAPeerThatIsAwake() throws Exception {
        Bytes records = new BatchBuilder(1).add(null, Bytes.of("v"), List.of()).build();
        List<Args> lines = List.of(
                TopicCommands.lineOf(new EnsureTopic("t", 1), TopicLimits.DEFAULT),
                TopicCommands.lineOf(
                        new Append(List.of(new Append.Batch("t", 0, records, true, 1))), TopicLimits.DEFAULT));
        try (SleepingCluster cluster = new SleepingCluster(directory, List.of("a"), List.of("far"), Long.MAX_VALUE)) {
            var _ = TestClient.untilApplied(cluster.nodes::leader, new TestClient().batch(lines));
            cluster.fill(0, 0, 100);
            cluster.awaitCaughtUp();
            cluster.sleep("far", 0);
            assertThat(cluster.nodes
                            .replica("far")
                            .tryCompute(
                                    0,
                                    keys -> keys.part(GroupTopics.class)
                                            .segments(0)
                                            .size()))
                    .contains(1);
            SleepingCluster.damage(cluster.fileOf("far", 0));

            assertThat(cluster.nodes.replica("far").sleep().repair().checkAll()).isEmpty();

            assertThat(cluster.nodes.running("far").store().sleep().repairs()).isPositive();
            assertThat(cluster.isAsleep("far", 0)).isTrue();
        }
    }

    @Test
    void aDamagedOrMissingFileIsReplacedWithAPeersCopy() throws Exception {
        try (SleepingCluster cluster = new SleepingCluster(directory, List.of("a"), List.of("far"), Long.MAX_VALUE)) {
            for (int database = 1; database <= 4; database++) {
                cluster.fill(database, 0, 100);
            }
            cluster.sleepEverywhere(1, 2, 3);
            cluster.sleep("far", 4);
            cluster.snapshot("far");
            SleepingCluster.damage(cluster.fileOf("a", 1));
            SleepingCluster.damage(cluster.fileOf("far", 2));
            for (Path file : cluster.filesOf("far", 3)) {
                Files.delete(file);
            }
            SleepingCluster.damage(cluster.fileOf("far", 4));

            // The leader, before it proposes a write; a learner, for an entry that its peer has applied already; and a
            // read.
            assertThat(cluster.run(1, "STRLEN k1", "DEL k1")).containsExactly(Reply.Int.of(1_000), Reply.ONE);
            assertThat(cluster.run(2, "DEL k1")).containsExactly(Reply.ONE);
            assertThat(cluster.read("far", 3, "GET k99")).isEqualTo(bulk(VALUE));
            // The only peer has these keys in memory, and no file.
            assertThat(cluster.nodes.replica("far").sleep().repair().checkAll()).isEmpty();

            cluster.nodes.awaitEqualDigests();
            assertThat(cluster.isAsleep("far", 4)).isTrue();
            // The check and the applier may both replace the same file.
            assertThat(cluster.nodes.running("far").store().sleep().repairs()).isGreaterThanOrEqualTo(3);
            assertThat(cluster.read("far", 4, "GET k99")).isEqualTo(bulk(VALUE));
        }
    }

    @Test
    void aSnapshotIsInstalledWithoutTheFilesThatAreUnusableOnItsSender() throws Exception {
        try (SleepingCluster cluster = new SleepingCluster(directory, List.of("a"), List.of("far"), Long.MAX_VALUE)) {
            cluster.nodes.stop("far");
            for (int database = 1; database <= 4; database++) {
                cluster.fill(database, 0, 10);
                cluster.sleep("a", database);
            }
            cluster.nodes.compactLog();
            cluster.nodes.compactLog();
            SleepingCluster.damage(cluster.fileOf("a", 1));
            Files.write(cluster.fileOf("a", 2), new byte[1]);
            for (Path file : cluster.filesOf("a", 3)) {
                Files.delete(file);
            }

            Replica far = cluster.nodes.start("far").replica();

            cluster.awaitCaughtUp();
            assertThat(far.counters().snapshotsLoaded()).isEqualTo(1);
            assertThat(far.sleep().repair().checkAll()).hasSize(3);
            assertThat(cluster.read("far", 4, "GET k9")).isEqualTo(bulk(VALUE));
        }
    }

    @Test
    @Tag("long")
    void withoutAPeerADamagedDatabaseFailsAloneAndIsNeverEmpty() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            cluster.fill(1, 0, 100);
            cluster.sleep("a", 1);
            cluster.snapshot("a");
            Path file = cluster.fileOf("a", 1);
            byte[] intact = Files.readAllBytes(file);
            SleepingCluster.damage(file);
            cluster.nodes.stop("a");
            cluster.nodes.start("a");
            cluster.awaitCaughtUp();

            assertThat(cluster.read("a", 1, "GET k1").toString())
                    .contains("MISCONF", "damaged", file.getFileName().toString());
            CommandBatch shared = cluster.batch(1, List.of("SETNX k1 other", "GET k1", "PUBLISH news hello"));
            Args neighbours = Args.of("INCR", "n");
            shared.write(2, 0, AllCommands.TABLE.require(neighbours).spec(), neighbours);
            List<Reply> replies =
                    TestClient.untilApplied(cluster.nodes::leader, shared).replies();
            assertThat(replies.subList(0, 2)).allMatch(reply -> reply.toString().contains("MISCONF"));
            assertThat(replies.subList(2, 4)).containsExactly(Reply.ZERO, Reply.ONE);
            assertThat(cluster.run(2, "SET k v")).containsExactly(Reply.OK);
            assertThat(new Verifier(cluster.nodes.running("a").store())
                            .verify(cluster.nodes.leader())
                            .toString())
                    .contains("the file of sleeping database 1: it is damaged");
            cluster.snapshot("a");

            Files.write(file, intact);
            Await.until(
                    "the restored file is used",
                    () -> cluster.read("a", 1, "GET k1").equals(bulk(VALUE)));
            // Its origin may not have received the replies.
            assertThat(TestClient.untilApplied(cluster.nodes::leader, shared).replies())
                    .containsExactly(replies.getFirst(), bulk(VALUE), Reply.ZERO, Reply.ONE);
        }
    }

    @Test
    @Tag("long")
    void aReplicaWhoseLostFileIsOutdatedElsewhereContinuesFromAPeersSnapshot() throws Exception {
        try (SleepingCluster cluster = new SleepingCluster(directory, List.of("a"), List.of("far"), Long.MAX_VALUE)) {
            cluster.fill(1, 0, 100);
            cluster.sleepEverywhere(1);
            cluster.snapshot("far");
            Path file = cluster.fileOf("far", 1);
            cluster.nodes.stop("far");
            SleepingCluster.damage(file);
            cluster.run(1, "INCR n");
            for (Path outdated : cluster.filesOf("a", 1)) {
                Files.delete(outdated);
            }
            cluster.fill(2, 0, 100);
            cluster.sleep("a", 2);
            for (int from = 0; from < 2_400; from += 200) {
                cluster.fill(0, from, from + 200);
            }

            cluster.nodes.start("far");

            cluster.awaitCaughtUp();
            assertThat(cluster.run(1, "INCR n")).containsExactly(Reply.Int.of(2));
            cluster.nodes.awaitEqualDigests();
            assertThat(cluster.isAsleep("far", 2)).isTrue();
            Path snapshots = cluster.nodes.groupDirectoryOf("far").resolve("snapshot");
            Await.until(
                    "its own snapshot is replaced",
                    () -> Stream.of(Objects.requireNonNull(snapshots.toFile().list()))
                            .noneMatch(
                                    name -> Files.exists(snapshots.resolve(name).resolve(file.getFileName()))));
            cluster.nodes.crash("far");
            cluster.nodes.start("far");
            cluster.awaitCaughtUp();
            assertThat(cluster.read("far", 1, "GET n")).isEqualTo(bulk("2"));
            assertThat(cluster.read("far", 2, "GET k99")).isEqualTo(bulk(VALUE));
        }
    }

    /** It would skip the new epoch's first entries, and keep writes that the failover has lost. */
    @Test
    @Tag("long")
    void aReplicaWhoseRecoveredStateIsAheadOfItsLogStopsAtAFailover() throws Exception {
        try (SleepingCluster cluster = new SleepingCluster(directory, List.of("a"), List.of("far"), Long.MAX_VALUE)) {
            cluster.fill(1, 0, 100);
            cluster.sleepEverywhere(1);
            Replica far = cluster.nodes.replica("far");
            SleepingCluster.damage(cluster.fileOf("far", 1));
            cluster.nodes.cutOutbound("far");
            cluster.run(1, "INCR n");
            long needsFile = cluster.nodes.leader().appliedIndex();
            Await.until("the entry waits for the file", () -> far.visibleIndex() >= needsFile);
            cluster.nodes.cut("far");
            for (Path outdated : cluster.filesOf("a", 1)) {
                Files.delete(outdated);
            }
            cluster.fill(1, 100, 110);
            cluster.run(1, "INCR n");
            long ahead = cluster.nodes.leader().appliedIndex();
            cluster.nodes.healOutbound("far");
            Await.until("it has recovered to a state beyond its log", () -> far.appliedIndex() >= ahead);
            cluster.nodes.stop("a");

            cluster.nodes.want(
                    List.of("far"),
                    Epoch.newBuilder()
                            .setNumber(2)
                            .setSource("far")
                            .addTerms(TermEnd.newBuilder().setTerm(1).setIndex(needsFile))
                            .build());

            Await.until("the replica stops", far::hasFailed);
            assertThat(far.status().problem().orElseThrow()).contains("ahead of its log");
        }
    }

    @Test
    @Tag("long")
    void aLeaderThatCannotApplyAnEntryHandsOverAndRecovers() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a", "b", "c")) {
            cluster.fill(1, 0, 100);
            String damaged = cluster.nodes.leaderName();
            for (String node : cluster.nodes.nodes()) {
                if (!node.equals(damaged)) {
                    // In place of the folder, so that the node cannot write a copy.
                    Files.createFile(cluster.nodes.groupDirectoryOf(node).resolve("sleeping"));
                }
            }
            cluster.sleep(damaged, 1);
            SleepingCluster.damage(cluster.fileOf(damaged, 1));
            CommandBatch batch = cluster.batch(1, List.of("INCR n"));
            CompletableFuture<CommandBatch.Outcome> outcome = new CompletableFuture<>();

            // Past the gate, as if the database had fallen asleep after the batch was admitted.
            cluster.nodes
                    .replica(damaged)
                    .batcher()
                    .submit(
                            batch,
                            new CommandBatch.Completion() {
                                @Override
                                public void applied(
                                        Reply[] replies, long incarnation, long index, boolean isDuplicate) {
                                    outcome.completeExceptionally(
                                            new AssertionError("it was applied without the keys"));
                                }

                                @Override
                                public void failed(CommandBatch.Outcome given, String reason) {
                                    outcome.complete(given);
                                }
                            },
                            null);

            assertThat(TestClient.get(outcome)).isEqualTo(CommandBatch.Outcome.UNKNOWN);
            Await.until("another node leads", () -> !cluster.nodes.leaderName().equals(damaged));
            assertThat(TestClient.untilApplied(cluster.nodes::leader, batch).replies())
                    .containsExactly(Reply.ONE);
            cluster.awaitCaughtUp();
            cluster.nodes.awaitEqualDigests();
            assertThat(cluster.read(damaged, 1, "GET k99")).isEqualTo(bulk(VALUE));
        }
    }

    @Test
    @Tag("long")
    void noSnapshotReplacesTheLogWhileThatIsTheLastGoodCopy() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            cluster.fill(1, 0, 100);
            cluster.sleep("a", 1);
            SleepingCluster.damage(cluster.fileOf("a", 1));

            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.nodes.leader().snapshot(saved::complete);

            assertThat(TestClient.get(saved)).isFalse();
            cluster.nodes.stop("a");
            cluster.nodes.start("a");
            cluster.awaitCaughtUp();
            assertThat(cluster.read("a", 1, "GET k1")).isEqualTo(bulk(VALUE));
        }
    }

    @Test
    @Tag("long")
    void onAFullDiskADatabaseStaysAwake() throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            cluster.fill(1, 0, 100);
            cluster.nodes.stop("a");
            cluster.nodes.tuning(cluster.nodes
                    .tuning()
                    .withFreeBytesMin(Files.getFileStore(directory).getUsableSpace() * 3 / 4));
            cluster.nodes.start("a");
            cluster.awaitCaughtUp();

            assertThat(cluster.nodes.leader().sleep().sleep(1))
                    .hasValueSatisfying(why -> assertThat(why).contains("too little space"));

            assertThat(cluster.isAsleep("a", 1)).isFalse();
            assertThat(cluster.filesOf("a", 1)).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void replicasThatSleepAtRandomLoseNothingInPowerLosses() throws Exception {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        long[] counts = new long[5];
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a", "b", "c")) {
            for (int database = 1; database < counts.length; database++) {
                cluster.fill(database, 0, 200);
            }
            for (int step = 1; step <= 400; step++) {
                int database = random.nextInt(1, counts.length);
                String node = cluster.nodes.nodes().get(random.nextInt(3));
                Replica replica = cluster.nodes.replica(node);
                // In the background, so that they race with writes, snapshots and crashes.
                switch (random.nextInt(12)) {
                    case 0 -> replica.snapshot(_ -> {});
                    case 1, 2 -> replica.sleepers().whenAwake(database, _ -> {});
                    case 3, 4, 5, 6, 7 ->
                        Thread.startVirtualThread(() -> replica.sleep().sleep(database));
                    default ->
                        assertThat(cluster.run(database, "INCR n"))
                                .as("seed %d", seed)
                                .containsExactly(Reply.Int.of(++counts[database]));
                }
                if (step % 80 == 0) {
                    List<String> lost = step == 400 ? cluster.nodes.nodes() : List.of(node);
                    lost.forEach(cluster.nodes::crash);
                    for (String restarted : lost) {
                        loseUnsyncedNames(
                                cluster.nodes.groupDirectoryOf(restarted).resolve("sleeping"), random);
                        cluster.nodes.start(restarted);
                    }
                }
            }
            cluster.awaitCaughtUp();
            cluster.nodes.awaitEqualDigests();
            for (String node : cluster.nodes.nodes()) {
                for (int database = 1; database < counts.length; database++) {
                    assertThat(cluster.read(node, database, "GET n"))
                            .as("seed %d", seed)
                            .isEqualTo(bulk("" + counts[database]));
                }
                assertThat(cluster.nodes.running(node).store().sleep().repairs())
                        .isZero();
                Path torn = cluster.nodes.groupDirectoryOf(node).resolve("sleeping/tmp-1-999");
                Await.until("leftovers are deleted", () -> !Files.exists(torn));
            }
        }
    }

    /** The folder itself is never synced, so any of its names may be lost, and a partly written file may remain. */
    private static void loseUnsyncedNames(Path folder, Random random) throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
            for (Path file : files.filter(_ -> random.nextBoolean()).toList()) {
                Files.deleteIfExists(file);
            }
        }
        Files.writeString(folder.resolve("tmp-1-999"), "MERIDSLP");
    }
}
