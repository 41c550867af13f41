// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.meridian.engine.Reply;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.files.VoterMismatchException;
import io.meridian.store.membership.Replacement.State;
import io.meridian.store.transport.PeerTransport;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real replicas that lose their disks; {@code BootstrapStateTest} explores all orderings. */
public final class LostDiskTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    @TempDir
    Path directory;

    /** The voter that remembers it locks it out, so the two cannot elect a leader. */
    @Test
    @Tag("long")
    void aVoterThatLostItsDiskDoesNotBootstrapAgainWithAnother() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.start("a");
            cluster.start("b");
            cluster.start("c");
            new TestClient().run(cluster, "SET k acknowledged");
            cluster.stop("c");
            cluster.stop("b");
            cluster.stop("a");
            deleteAll(cluster.directoryOf("a"));

            Replica empty = cluster.start("a").replica();
            cluster.start("c");
            awaitLockedOut(empty);
            cluster.start("b");

            assertThat(TestClient.newest(cluster.leader(), "GET k")).isEqualTo(Reply.Bulk.of("acknowledged"));
        }
    }

    /** Two of three cannot know whether they are the first voters, or the last ones left. */
    @Test
    void aNewGroupBootstrapsOnceAllItsVotersAreUp() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            Replica first = cluster.start("a").replica();
            Replica second = cluster.start("b").replica();
            Await.until(
                    "they have met",
                    () -> first.bootstrapState().met().contains("b")
                            && second.bootstrapState().met().contains("a"));
            // Nothing has been remembered yet, so this is not a loss.
            cluster.stop("a");
            deleteAll(cluster.directoryOf("a"));
            cluster.start("a");
            assertThat(cluster.replicas()).noneMatch(Replica::isLeader);

            cluster.start("c");

            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
        }
    }

    /** It returns empty, as a different Raft voter, while clients write and the leader changes. */
    @Test
    void aLostVoterIsReplacedWhileTheGroupWorks() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Integer> writer = CompletableFuture.supplyAsync(
                    () -> {
                        TestClient client = new TestClient();
                        int count = 0;
                        while (!isOver.get()) {
                            client.run(cluster, "RPUSH list " + count++);
                        }
                        return count;
                    },
                    Thread::startVirtualThread);
            String lost = cluster.leaderName();
            cluster.crash(lost);
            deleteAll(cluster.directoryOf(lost));
            Replica empty = cluster.start(lost).replica();
            awaitLockedOut(empty);

            Store asked = cluster.running("far").store();
            Await.until("it is begun", () -> stateOf(asked, lost) == State.UNDER_WAY);
            String before = cluster.leaderName();
            cluster.crash(before);
            // Of three voters two are left, and both are needed.
            cluster.start(before);
            Await.until("it votes", () -> stateOf(asked, lost) == State.DONE && empty.isServing());
            // It now counts as a voter: it and one other continue alone.
            String third = cluster.nodes().stream()
                    .filter(node -> !node.equals(lost) && !node.equals("far") && !node.equals(cluster.leaderName()))
                    .findFirst()
                    .orElseThrow();
            cluster.crash(third);
            new TestClient().run(cluster, "SET k v");

            isOver.set(true);
            int written = TestClient.get(writer);
            assertThat(TestClient.newest(cluster.leader(), "LLEN list")).isEqualTo(Reply.Int.of(written));
            cluster.start(third);
            cluster.awaitEqualDigests();
        }
    }

    /** In the end only the writes of the first three voters remain, and none of them returns. */
    @Test
    @Tag("long")
    void eachVoterIsReplacedInTurn() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            for (String lost : List.of("a", "b", "c", "a")) {
                cluster.stop(lost);
                deleteAll(cluster.directoryOf(lost));
                StoreCluster.Running empty = cluster.start(lost);
                awaitLockedOut(empty.replica());
                Await.until(
                        "it is replaced",
                        () -> stateOf(empty.store(), lost) == State.DONE
                                && empty.replica().isServing());
                assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
            }
            cluster.awaitEqualDigests();
            cluster.nodes().forEach(cluster::stop);

            cluster.startAll();

            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    /** An operator may have requested the replacement already, or do so out of habit. */
    @Test
    @Tag("long")
    void aVoterWhoseDiskWasPutBackIsNotReplaced() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.stop("c");
            Path kept = directory.resolve("kept");
            Files.move(cluster.directoryOf("c"), kept);
            awaitLockedOut(cluster.start("c").replica());
            cluster.stop("c");
            deleteAll(cluster.directoryOf("c"));
            Files.move(kept, cluster.directoryOf("c"));
            Replica back = cluster.start("c").replica();
            Await.until("it serves", back::isServing);

            Store store = cluster.running("a").store();
            Await.until("nothing is to be done", () -> stateOf(store, "c") == State.DONE);

            assertThat(cluster.leader().raft().listPeers()).contains(PeerTransport.peerId("c"));
        }
    }

    /** The initial voters are gone, and only the new ones can confirm that no other node leads. */
    @Test
    @Tag("long")
    void aLeaderConfirmsReadsWithTheVotersThatItAdmitted() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            // A voter change completes before the next tick.
            cluster.tuning(withTickMillis(cluster.tuning().withElectionTimeoutMillis(3_000), 1_000));
            cluster.startAll();
            String leader = cluster.leaderName();
            for (String lost : cluster.nodes()) {
                if (!lost.equals(leader)) {
                    cluster.stop(lost);
                    deleteAll(cluster.directoryOf(lost));
                    awaitLockedOut(cluster.start(lost).replica());
                    Await.until(
                            "it is replaced",
                            () -> stateOf(cluster.running(leader).store(), lost) == State.DONE);
                }
            }
            Replica leads = cluster.replica(leader);
            assertThat(leads.isLeader()).isTrue();

            Await.until("a read needs none of JRaft's rounds", () -> {
                long before = leads.counters().fullReadIndexes();
                assertThat(TestClient.newest(leads, "GET k")).isEqualTo(Reply.NIL);
                return leads.counters().fullReadIndexes() == before;
            });
        }
    }

    /** As when an operator finds the old disk after replacing it. */
    @Test
    @Tag("long")
    void aReplicaThatWasReplacedWhileItWasDownReportsIt() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.stop("c");
            Path kept = directory.resolve("kept");
            Files.move(cluster.directoryOf("c"), kept);
            awaitLockedOut(cluster.start("c").replica());
            Store store = cluster.running("a").store();
            Await.until("it is replaced", () -> stateOf(store, "c") == State.DONE);
            cluster.stop("c");
            deleteAll(cluster.directoryOf("c"));
            Files.move(kept, cluster.directoryOf("c"));

            Replica old = cluster.start("c").replica();

            Await.until("it stops", () -> old.status().problem().orElse("").contains("was replaced"));
            // It may learn this before or while Raft starts.
            Await.until(
                    "Raft too", () -> !((NodeImpl) old.raft()).getNodeState().isActive());
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    /**
     * Otherwise the group would admit a renamed node and count it alongside the old one. An admitted voter and a
     * learner also know the initial names.
     */
    @Test
    @Tag("long")
    void noReplicaComesBackWithOtherVoters() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "SET k v");
            cluster.stop("c");
            deleteAll(cluster.directoryOf("c"));
            awaitLockedOut(cluster.start("c").replica());
            Store store = cluster.running("a").store();
            Await.until("it is replaced", () -> stateOf(store, "c") == State.DONE);
            for (String node : cluster.nodes()) {
                Path file = cluster.groupDirectoryOf(node).resolve("replica");
                Await.until("it will know the voters", () -> read(file).contains("voters=a, b, c\n"));
            }
        }

        try (StoreCluster renamed = new StoreCluster(directory, List.of("a", "b", "d"), List.of("far"));
                StoreCluster larger = new StoreCluster(directory, List.of("a", "b", "c", "d"), List.of("far"))) {
            for (String node : List.of("a", "b", "far")) {
                assertThatExceptionOfType(VoterMismatchException.class)
                        .isThrownBy(() -> renamed.start(node))
                        .withMessageContaining("has the voters a, b, c, but the configuration has a, b, d");
            }
            for (String node : List.of("a", "b", "c", "far")) {
                assertThatExceptionOfType(VoterMismatchException.class).isThrownBy(() -> larger.start(node));
            }
        }
        try (StoreCluster cluster = new StoreCluster(directory, List.of("c", "b", "a"), List.of("far"))) {
            cluster.startAll();
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static StoreTuning withTickMillis(StoreTuning tuning, int millis) {
        return new StoreTuning(
                tuning.electionTimeoutMillis(),
                tuning.entriesInFlightMax(),
                tuning.waitingBytesMax(),
                tuning.entryDeadlineMillis(),
                tuning.readDeadlineMillis(),
                tuning.snapshots(),
                tuning.freeBytesMin(),
                tuning.memoryBytesMax(),
                millis);
    }

    /** Other regions hold the only remaining copies, which must not continue with a different history. */
    @Test
    @Tag("long")
    void aSoleVoterThatLostItsDiskDoesNotBootstrapWhileOthersHaveCopies() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.startAll();
            long index = new TestClient().run(cluster, "SET k v").index();
            Replica copy = cluster.replica("far");
            Await.until("it has a copy", () -> copy.isServing() && copy.appliedIndex() >= index);
            cluster.stop("a");
            deleteAll(cluster.directoryOf("a"));

            awaitLockedOut(cluster.start("a").replica());

            assertThat(stateOf(cluster.running("far").store(), "a")).isEqualTo(State.REFUSED);
            assertThat(TestClient.read(copy, "GET k")).isEqualTo(Reply.Bulk.of("v"));
            cluster.stop("far");
            deleteAll(cluster.groupDirectoryOf("far"));
            cluster.start("far");
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.NIL);
            cluster.awaitEqualDigests();
        }
    }

    /** No remaining voter knows the old history, and the new log soon has as many entries as the old one. */
    @Test
    @Tag("long")
    void aLearnerDoesNotMixTwoHistories() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            cluster.startAll();
            long index = new TestClient().run(cluster, "SET k v").index();
            Replica far = cluster.replica("far");
            Await.until("it has a copy", () -> far.appliedIndex() >= index);
            bootstrapAgain(cluster);

            // While they stopped, all but the last may have become leader, which adds an entry each time.
            long last = index + VOTERS.size() - 1;
            for (int i = 0; i <= last; i++) {
                new TestClient().run(cluster, "SET other" + i + " v");
            }

            awaitEndOf(far);
            assertThat(far.appliedIndex()).isBetween(index, last);
        }
    }

    /** It was down, and the entries that it missed arrive in several requests, already committed. */
    @Test
    @Tag("long")
    void aLearnerAcceptsNothingFromALongNewHistory() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            startWithCopy(cluster);
            cluster.stop("far");
            bootstrapAgain(cluster);
            for (int i = 0; i < 12; i++) {
                new TestClient().run(cluster, "SET other" + i + " " + "v".repeat(300_000));
            }

            Replica far = cluster.start("far").replica();

            awaitEndOf(far);
            assertThat(far.appliedIndex()).isZero();
        }
    }

    /** It may be the last copy of the old history, so it must survive. */
    @Test
    @Tag("long")
    void aLearnerDoesNotReplaceItsCopyByThatOfANewHistory() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            startWithCopy(cluster);
            cluster.stop("far");
            bootstrapAgain(cluster);
            // Twice, because the log is kept back to the previous snapshot.
            for (int i = 0; i < 2; i++) {
                for (int j = 0; j < 12; j++) {
                    new TestClient().run(cluster, "SET other v");
                }
                for (String voter : VOTERS) {
                    SnapshotTest.awaitSnapshot(cluster.replica(voter));
                }
            }

            awaitEndOf(cluster.start("far").replica());

            cluster.stop("far");
            Replica again = cluster.start("far").replica();
            assertThat(again.counters().snapshotsLoaded()).isZero();
        }
    }

    /**
     * A leader's entries arrive late, as after a brief link outage; by then the others have a new leader and its log.
     */
    @Test
    @Tag("long")
    void lateEntriesFromADeposedLeaderStopNoReplica() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of())) {
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            String old = cluster.leaderName();
            long lateNanos = TimeUnit.SECONDS.toNanos(2);
            cluster.delay((from, to) -> from.equals(old) ? lateNanos : 0);
            long sent = System.nanoTime();
            var _ = TestClient.submit(cluster.replica(old), new TestClient().batch("SET late v"));
            List<String> others =
                    VOTERS.stream().filter(voter -> !voter.equals(old)).toList();
            Await.until(
                    "another one leads",
                    () -> others.stream()
                            .anyMatch(voter -> cluster.replica(voter).isLeader()));

            // Keeps writing until the late entries must have arrived.
            while (System.nanoTime() - sent < 2 * lateNanos) {
                client.run(cluster, "SET k later");
            }

            assertThat(others)
                    .allMatch(voter -> cluster.replica(voter).status().problem().isEmpty());
        }
    }

    /** Its log starts after the incoming entries, so it cannot compare them one by one. */
    @Test
    @Tag("long")
    void aLearnerWithACompactedLogAcceptsNothingFromANewHistory() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            startWithCopy(cluster);
            Replica far = cluster.replica("far");
            // Twice, because the log is kept back to the previous snapshot.
            for (int i = 0; i < 2; i++) {
                long index = new TestClient().run(cluster, "SET k old").index();
                Await.until("it has a copy", () -> far.appliedIndex() >= index);
                SnapshotTest.awaitSnapshot(far);
            }
            long had = far.appliedIndex();
            cluster.stop("far");
            bootstrapAgain(cluster);
            while (new TestClient().run(cluster, "SET k new").index() <= had) {
                // The new log reaches beyond the old one.
            }

            Replica again = cluster.start("far").replica();

            awaitEndOf(again);
            assertThat(again.appliedIndex()).isEqualTo(had);
        }
    }

    /** Both start in the same term, the wall clock's minute, and there are no writes. */
    @Test
    @Tag("long")
    void aLearnerDoesNotMixHistoriesThatStartedInTheSameMinute() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of("far"))) {
            Instant started = Instant.now();
            startWithCopy(cluster);

            bootstrapAgainAfter(cluster, Duration.between(Instant.now(), started));

            awaitEndOf(cluster.replica("far"));
        }
    }

    /** The learner's state is newer, and must not continue with the writes made to the copy. */
    @ParameterizedTest(name = "the clock was wrong by {0} and is by {1}")
    @CsvSource({"PT0S, PT5M", "PT1H, PT5M", "PT0S, P-400D"})
    @Tag("long")
    void aLearnerNoticesThatTheOnlyVoterWasGivenAnOlderCopy(Duration wrongWhenCopied, Duration wrongNow)
            throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.wallError("a", wrongWhenCopied);
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.stop("a");
            Path copy = directory.resolve("copy");
            copyAll(cluster.directoryOf("a"), copy);
            cluster.wallError("a", Duration.ZERO);
            cluster.start("a");
            long index = new TestClient().run(cluster, "SET k later").index();
            Replica far = cluster.replica("far");
            Await.until("it has what came later", () -> far.appliedIndex() >= index);
            cluster.stop("a");
            deleteAll(cluster.directoryOf("a"));
            Files.move(copy, cluster.directoryOf("a"));
            cluster.wallError("a", wrongNow);

            cluster.start("a");

            awaitEndOf(far);
        }
    }

    private static void copyAll(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static void awaitEndOf(Replica far) {
        Await.until("it stops", () -> far.status().problem().orElse("").contains("has bootstrapped again"));
    }

    static void startWithCopy(StoreCluster cluster) throws Exception {
        cluster.startAll();
        long index = new TestClient().run(cluster, "SET k v").index();
        Replica far = cluster.replica("far");
        Await.until("it has a copy", () -> far.appliedIndex() >= index);
        Await.until(
                "it will know so",
                () -> Files.exists(cluster.groupDirectoryOf("far").resolve("floor")));
    }

    /** All voters lose their disks, and return a few minutes later. */
    private static void bootstrapAgain(StoreCluster cluster) throws Exception {
        bootstrapAgainAfter(cluster, Duration.ofMinutes(5));
    }

    /**
     * All voters lose their disks and bootstrap without reaching the learner; their clocks continue with this error.
     */
    private static void bootstrapAgainAfter(StoreCluster cluster, Duration wallError) throws Exception {
        VOTERS.forEach(cluster::stop);
        cluster.nodes().forEach(node -> cluster.wallError(node, wallError));
        cluster.cut("far");
        for (String voter : VOTERS) {
            deleteAll(cluster.directoryOf(voter));
            cluster.start(voter);
        }
        var _ = cluster.leader();
        if (cluster.isRunning("far")) {
            cluster.heal("far");
        }
    }

    public static State stateOf(Store asked, String lost) {
        return asked.replace(lost, false).getFirst().state();
    }

    public static void awaitLockedOut(Replica replica) {
        Await.until(
                "it is known to have lost its disk",
                () -> replica.status().degradation().orElse("").contains("has lost its disk"));
    }

    public static void deleteAll(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
