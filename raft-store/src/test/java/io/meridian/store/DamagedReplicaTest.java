// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.family.AllCommands;
import io.meridian.proto.Epoch;
import io.meridian.proto.ReplicaReport;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.DamagedFileException;
import io.meridian.store.log.Folders;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.membership.Replacement;
import io.meridian.store.snapshot.SnapshotInbox;
import io.meridian.store.transport.PeerTransport;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A replica with damaged files is rebuilt if its group can do without it; otherwise it is refused, unchanged. */
@Tag("long")
final class DamagedReplicaTest {
    private static final String DESCRIPTION = "__raft_snapshot_meta";

    @TempDir
    Path directory;

    @Test
    void aVoterWithADamagedVoteReturnsAsANewMember() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            cluster.stop("b");
            damage(cluster.groupDirectoryOf("b").resolve("meta").resolve("vote"));

            cluster.start("b");

            assertThat(ReplicaFolder.inspect(cluster.groupDirectoryOf("b")).directoryId())
                    .isNotZero();
            // The rebuild outlasts a restart.
            cluster.stop("b");
            cluster.start("b");
            awaitRebuilt(cluster, "b");
            assertThat(cluster.directoryOf("b").resolve("kept")).doesNotExist();
            cluster.stop("a");
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    @Test
    void aRebuildLogsOneWarningAndItsEnd() throws Exception {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Level before = root.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            cluster.awaitEqualDigests();
            cluster.stop("b");
            damage(manifestOf(cluster, "b"));
            root.setLevel(Level.INFO);
            root.addAppender(lines);

            cluster.start("b");
            awaitRebuilt(cluster, "b");
        } finally {
            root.detachAppender(lines);
            root.setLevel(before);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .noneMatch(line -> line.matches(".*(Uncaught exception|Replacement\\[|left behind|has stopped).*"))
                .satisfiesOnlyOnce(line -> assertThat(line).containsPattern("segments is damaged.*Check the disk"))
                .satisfiesOnlyOnce(line -> assertThat(line).endsWith("replica is rebuilt"));
    }

    /** Only the stopped voter has the write for certain, so the other two must not elect a leader. */
    @Test
    void aRebuiltVoterDoesNotCountBeforeAMajorityOfTheOthersAdmitsIt() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            cluster.awaitEqualDigests();
            cluster.stop("c");
            new TestClient().run(cluster, "SET k v");
            cluster.stop("a");
            cluster.stop("b");
            damage(manifestOf(cluster, "b"));

            cluster.start("b");
            cluster.start("c");

            assertThat(Await.holdsWithin(Duration.ofSeconds(3), () -> {
                        var _ = cluster.running("b").store().repairDamage();
                        return cluster.replicas().stream().anyMatch(Replica::isLeader);
                    }))
                    .isFalse();
            assertThat(cluster.replica("b").degradation().orElseThrow()).contains("has a damaged replica");
            cluster.start("a");
            awaitRebuilt(cluster, "b");
            assertThat(TestClient.read(cluster.replica("b"), "GET k")).isEqualTo(Reply.Bulk.of("v"));
        }
    }

    @Test
    void votersThatAreAllDamagedBootstrapNoEmptyGroupAndDeleteNothing() throws Exception {
        List<String> voters = List.of("a", "b", "c");
        try (StoreCluster cluster = new StoreCluster(directory, voters, List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            voters.forEach(cluster::stop);
            for (String node : voters) {
                damage(manifestOf(cluster, node));
                cluster.start(node);
            }

            assertThat(Await.holdsWithin(
                            Duration.ofSeconds(3),
                            () -> voters.stream()
                                    .anyMatch(node ->
                                            cluster.running(node).store().repairDamage()
                                                    || cluster.replica(node).isServing())))
                    .isFalse();
            for (String node : voters) {
                assertThat(find(cluster.directoryOf(node).resolve("damaged"), "segments"))
                        .exists();
            }

            // Files that can be read again, or that an operator has put back, make the old replicas usable.
            for (String node : voters) {
                cluster.stop(node);
                damage(find(cluster.directoryOf(node).resolve("damaged"), "segments"));
                cluster.start(node);
                assertThat(cluster.directoryOf(node).resolve("damaged")).isEmptyDirectory();
            }
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    /** The two may have the only copies of an acknowledged write, and a failover continues from the longest log. */
    @Test
    void votersWithDamagedVotesOfferTheirLogsToAFailoverButElectNobody() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            cluster.awaitEqualDigests();
            cluster.stop("c");
            new TestClient().run(cluster, "SET k v");
            long written = cluster.leader().appliedIndex();
            List<String> damaged = List.of("a", "b");
            damaged.forEach(cluster::stop);
            for (String node : damaged) {
                damage(cluster.groupDirectoryOf(node).resolve("meta").resolve("vote"));
                cluster.start(node);
            }
            cluster.start("c");

            assertThat(Await.holdsWithin(
                            Duration.ofSeconds(3),
                            () -> cluster.replicas().stream().anyMatch(Replica::isLeader)))
                    .isFalse();
            for (String node : damaged) {
                ReplicaReport report = cluster.replica(node).members().report(true);
                assertThat(report.getVotes()).isFalse();
                assertThat(report.getIsStopped()).isFalse();
                assertThat(report.getTermsList()).anyMatch(end -> end.getIndex() >= written);
            }
        }
    }

    /** A lack of permission or of descriptors fails a listing too, and may do so on all nodes at once. */
    @Test
    void snapshotsThatCannotBeListedAreNoReasonForARebuild() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            for (int i = 0; i < 2; i++) {
                new TestClient().run(cluster, "SET k " + i);
                cluster.awaitEqualDigests();
                awaitSnapshot(cluster.replica("b"));
            }
            cluster.stop("b");
            Path replica = cluster.groupDirectoryOf("b");
            try (SegmentLog log = SegmentLog.open(replica.resolve("log"), _ -> {})) {
                log.compactBefore(2);
            }
            Files.move(replica.resolve("snapshot"), directory.resolve("elsewhere"));
            Files.createSymbolicLink(replica.resolve("snapshot"), replica.resolve("snapshot"));

            assertThatThrownBy(() -> cluster.start("b")).isInstanceOf(StoreException.class);
            assertThat(cluster.directoryOf("b").resolve("damaged")).doesNotExist();
        }
    }

    @Test
    void aDamagedLearnerIsKeptIfItHadMoreThanTheGroupHas() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            cluster.stop("far");
            // As if the voters had returned with older copies of their directories.
            ReplicaFolder.inspect(cluster.groupDirectoryOf("far"))
                    .persistCommitIndex(1_000_000, cluster.leader().incarnation());

            cluster.start("far");

            awaitRebuilt(cluster, "far");
            assertThat(cluster.directoryOf("far").resolve("kept")).isNotEmptyDirectory();
        }
    }

    @Test
    void aLearnerWithADamagedVoteKeepsItsLog() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            cluster.awaitEqualDigests();
            String id = ReplicaFolder.inspect(cluster.groupDirectoryOf("far")).replicaId();
            cluster.stop("far");
            damage(cluster.groupDirectoryOf("far").resolve("meta").resolve("vote"));

            cluster.start("far");

            awaitRebuilt(cluster, "far");
            assertThat(ReplicaFolder.inspect(cluster.groupDirectoryOf("far")).replicaId())
                    .isEqualTo(id);
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void theOldReplicaIsKeptIfItHasTheLastCopyOfAColdValue() throws Exception {
        List<String> voters = List.of("a", "b", "c");
        try (StoreCluster cluster = new StoreCluster(directory, voters, List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k " + "v".repeat(1_000));
            cluster.awaitEqualDigests();
            cluster.replicas().forEach(replica -> replica.sleep().cold().force(() -> true));
            for (int i = 0; i < 2; i++) {
                new TestClient().run(cluster, "INCR n");
                cluster.awaitEqualDigests();
                cluster.replicas().forEach(DamagedReplicaTest::awaitSnapshot);
            }
            cluster.stop("b");
            damage(manifestOf(cluster, "b"));
            for (String node : List.of("a", "c")) {
                long id = cluster.replica(node).sleep().cold().folder().ids().getFirst();
                damage(cluster.groupDirectoryOf(node).resolve("cold").resolve(ColdFile.nameOf(id)));
                var _ = cluster.replica(node).sleep().cold().folder().scrub(id);
            }

            cluster.start("b");

            awaitRebuilt(cluster, "b");
            assertThat(cluster.directoryOf("b").resolve("kept")).isNotEmptyDirectory();
        }
    }

    private static Path manifestOf(StoreCluster cluster, String node) {
        return cluster.groupDirectoryOf(node).resolve("log").resolve(SegmentLog.MANIFEST);
    }

    @ParameterizedTest
    @CsvSource({"a, segments, false", "b, segments, true", "a, vote, true"})
    void oneOfTwoVotersIsRebuiltFromTheOther(String leader, String file, boolean restartsOther) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b"), List.of("far"))) {
            cluster.startAll();
            cluster.lead(leader);
            new TestClient().run(cluster, "SET k v");
            cluster.compactLog();
            cluster.stop("b");
            damage(find(cluster.groupDirectoryOf("b"), file));
            if (restartsOther) {
                cluster.stop("a");
                cluster.start("a");
            }

            cluster.start("b");

            awaitRebuilt(cluster, "b");
            assertThat(cluster.directoryOf("b").resolve("kept")).doesNotExist();
            cluster.stop("a");
            cluster.start("a");
            assertThat(new TestClient().run(cluster, "APPEND k w").replies()).containsExactly(new Reply.Int(2));
            cluster.awaitEqualDigests();
        }
    }

    @ParameterizedTest
    @CsvSource({"a b", "a b c"})
    void aVoterThatIsPutBackAfterTheGroupHasGivenItUpVotesAgain(String voters) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of(voters.split(" ")), List.of())) {
            cluster.startAll();
            cluster.lead("a");
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            cluster.stop("b");
            damage(manifestOf(cluster, "b"));
            cluster.start("b");
            cluster.cut("b");
            PeerId old = PeerTransport.peerId("b");
            Await.until("the old voter is given up", () -> {
                var _ = cluster.running("b").store().repairDamage();
                return !((NodeImpl) cluster.replica("a").raft())
                        .getCurrentConf()
                        .contains(old);
            });
            cluster.stop("b");
            Path damaged = cluster.directoryOf("b").resolve("damaged");
            damage(find(damaged, "segments"));

            Replica back = cluster.start("b").replica();

            assertThat(damaged).isEmptyDirectory();
            assertThat(Await.holdsWithin(
                            Duration.ofSeconds(20),
                            () -> back.isServing()
                                    && back.members().report(false).getVotes()))
                    .isTrue();
            assertThat(new TestClient().run(cluster, "APPEND k w").replies()).containsExactly(new Reply.Int(2));
            cluster.awaitEqualDigests();
        }
    }

    /** A missing directory may be a volume that failed to mount, so that takes an operator. */
    @Test
    void oneOfTwoVotersThatHasLostItsDiskIsReplacedOnRequest() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b"), List.of("far"))) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.stop("b");
            Folders.deleteAll(cluster.groupDirectoryOf("b"));
            cluster.start("b");

            Await.until(
                    "it is replaced",
                    () -> cluster.running("far")
                                    .store()
                                    .replace("b", false)
                                    .getFirst()
                                    .state()
                            == Replacement.State.DONE);

            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    /** The topology has two voters already, but the log's third may have a write that the other lacks. */
    @Test
    void oneOfTwoDesiredVotersDoesNotReplaceTheOtherWhileAThirdStillVotes() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.startAll();
            cluster.awaitEqualDigests();
            cluster.stop("a");
            new TestClient().run(cluster, "SET k v");
            cluster.crash("b");
            cluster.crash("c");
            cluster.want(List.of("a", "b"), Epoch.getDefaultInstance());
            damage(manifestOf(cluster, "b"));

            cluster.start("a");
            cluster.start("b");

            assertThat(Await.holdsWithin(Duration.ofSeconds(3), () -> {
                        var _ = cluster.running("b").store().repairDamage();
                        return cluster.replica("a").isLeader();
                    }))
                    .isFalse();
            cluster.start("c");
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    @Test
    void aSoleVoterWithDamagedSnapshotMetadataIsRefused() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("b"), List.of("far"))) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            awaitSnapshot(cluster.replica("b"));
            cluster.stop("b");
            Path description = find(cluster.groupDirectoryOf("b"), DESCRIPTION);
            byte[] damaged = damage(description);

            assertThatThrownBy(() -> cluster.start("b"))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContainingAll(description + " is damaged", "admin failover --group here/0")
                    .hasMessageNotContaining("as it was when the node stopped")
                    .hasCauseInstanceOf(DamagedFileException.class)
                    .message()
                    .containsOnlyOnce("checksum");
            assertThat(Files.readAllBytes(description)).isEqualTo(damaged);
            assertThat(description.resolveSibling("keyspace")).exists();
        }
    }

    @Test
    void aFileOfANewerVersionIsNoReasonForARebuild() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            cluster.awaitEqualDigests();
            cluster.stop("b");
            Files.writeString(cluster.groupDirectoryOf("b").resolve("meta").resolve("vote"), "format=3\n");

            assertThatThrownBy(() -> cluster.start("b")).hasMessageContaining("has format 3");
            assertThat(cluster.directoryOf("b").resolve("damaged")).doesNotExist();
        }
    }

    @Test
    void aDamagedLearnerIsCopiedAgain() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            awaitSnapshot(cluster.replica("far"));
            cluster.stop("far");
            damage(find(cluster.groupDirectoryOf("far"), DESCRIPTION));

            Replica again = cluster.start("far").replica();

            awaitRebuilt(cluster, "far");
            assertThat(TestClient.read(again, "GET k")).isEqualTo(Reply.Bulk.of("v"));
            client.run(cluster, "SET k w");
            cluster.awaitEqualDigests();
        }
    }

    private static void awaitRebuilt(StoreCluster cluster, String node) {
        Path damaged = cluster.directoryOf(node).resolve("damaged");
        assertThat(damaged).isNotEmptyDirectory();
        Await.until("the damaged replica is deleted", () -> {
            assertThat(cluster.running(node).store().repairDamage()).isFalse();
            return !Files.exists(damaged.resolve(cluster.groupDirectoryOf(node).getFileName()));
        });
    }

    /** It cannot send the snapshot to a lagging replica; another leader can. */
    @Test
    void aLeaderWithADamagedSnapshotStopsRatherThanSendIt() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            cluster.stop("far");
            // Twice, because the log is kept back to the previous snapshot.
            for (int i = 0; i < 2; i++) {
                client.run(cluster, "SET k " + i);
                cluster.awaitEqualDigests();
                for (String node : List.of("a", "b", "c")) {
                    awaitSnapshot(cluster.replica(node));
                }
            }
            Replica leader = cluster.leader();
            Store store = cluster.running(cluster.leaderName()).store();
            damage(find(cluster.groupDirectoryOf(cluster.leaderName()), DESCRIPTION));

            Replica far = cluster.start("far").replica();

            Await.until("it has stopped", () -> leader.status().problem().isPresent());
            assertThat(store.repairDamage()).as("it asks to be reopened").isTrue();
            Await.until("the learner is served by another leader", far::isServing);
            assertThat(far.counters().snapshotsLoaded()).isEqualTo(1);
            assertThat(TestClient.read(far, "GET k")).isEqualTo(Reply.Bulk.of("1"));
            assertThat(client.run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("1"));
        }
    }

    /** Otherwise it would have exchanged its own snapshot for one that it cannot load. */
    @Test
    void aDamagedSnapshotFromTheLeaderDoesNotReplaceTheReceivers() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            awaitSnapshot(cluster.replica("far"));
            cluster.stop("far");
            for (int i = 0; i < 2; i++) {
                client.run(cluster, "SET k " + i);
                awaitSnapshot(cluster.leader());
            }
            damage(find(cluster.groupDirectoryOf(cluster.leaderName()), "keyspace"));

            ListAppender<ILoggingEvent> lines = new ListAppender<>();
            lines.list = new CopyOnWriteArrayList<>();
            lines.start();
            ((Logger) LoggerFactory.getLogger(SnapshotInbox.class)).addAppender(lines);
            Replica far = cluster.start("far").replica();
            Await.until(
                    "it has been sent",
                    () -> lines.list.stream()
                            .anyMatch(line -> line.getFormattedMessage().contains("does not replace")));
            assertThat(cluster.groupDirectoryOf("far").resolve("snapshot/partial"))
                    .doesNotExist();
            assertThat(far.status().problem()).isEmpty();
            try (InputStream own = Files.newInputStream(find(cluster.groupDirectoryOf("far"), "keyspace"))) {
                assertThat(SnapshotReader.read(own, AllCommands.TABLE, Runnable::run)
                                .size())
                        .isEqualTo(1);
            }

            Await.until("the leader has replaced its snapshot, and sent the new one", () -> {
                var _ = cluster.running(cluster.leaderName()).store().repairDamage();
                return far.isServing() && TestClient.read(far, "GET k").equals(Reply.Bulk.of("1"));
            });
        }
    }

    /** Flips one bit in the middle, and returns the new content. */
    private static byte[] damage(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);
        return content;
    }

    private static void awaitSnapshot(Replica replica) {
        Await.until("a snapshot is saved", () -> {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            replica.snapshot(saved::complete);
            return TestClient.get(saved);
        });
    }

    private static Path find(Path under, String name) throws IOException {
        try (Stream<Path> files = Files.walk(under)) {
            return files.filter(file -> file.endsWith(name)).findFirst().orElseThrow();
        }
    }
}
