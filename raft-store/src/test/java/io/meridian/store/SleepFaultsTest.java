// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static io.meridian.store.Eventually.eventually;
import static io.meridian.store.SleepingCluster.VALUE;
import static io.meridian.store.SleepingCluster.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
            assertThat(cluster.nodes.running("far").store().sleep().repairs()).isEqualTo(3);
            assertThat(cluster.read("far", 4, "GET k99")).isEqualTo(bulk(VALUE));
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
            assertThat(TestClient.get(
                            TestClient.submit(cluster.nodes.leader(), cluster.batch(1, List.of("SETNX k1 other")))))
                    .isInstanceOfSatisfying(
                            TestClient.Result.Failed.class,
                            failed -> assertThat(failed.outcome()).isEqualTo(CommandBatch.Outcome.TAKES_NO_WRITES));
            assertThat(cluster.run(2, "SET k v")).containsExactly(Reply.OK);
            assertThat(new Verifier(cluster.nodes.running("a").store())
                            .verify(cluster.nodes.leader())
                            .toString())
                    .contains("the file of sleeping database 1: it is damaged");
            cluster.snapshot("a");

            Files.write(file, intact);
            eventually(
                    "the restored file is used",
                    () -> cluster.read("a", 1, "GET k1").equals(bulk(VALUE)));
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
                eventually("leftovers are deleted", () -> !Files.exists(torn));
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
