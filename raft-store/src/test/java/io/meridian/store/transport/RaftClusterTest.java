// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.util.ThreadId;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.peer.LinkDelay;
import io.meridian.store.peer.TransportOptions;
import io.meridian.store.transport.RaftCluster.Running;
import io.meridian.store.transport.RaftCluster.Shape;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** A group with three voters and a learner over the real transport. */
class RaftClusterTest {
    @TempDir
    Path directory;

    @Test
    void increments1000TimesAndReadsEverywhere() throws Exception {
        try (RaftCluster cluster = RaftCluster.start(directory, Shape.usual())) {
            cluster.addMany(cluster.leader(), 1_000, 64);

            for (Running node : cluster.running().values()) {
                assertThat(cluster.readAt(node).get(10, TimeUnit.SECONDS)).isEqualTo(1_000);
            }
        }
    }

    @Test
    void aRestartedNodeCatchesUpAndLeadershipCanMove() throws Exception {
        try (RaftCluster cluster = RaftCluster.start(directory, Shape.usual().electionTimeoutMillis(1_000))) {
            cluster.addMany(cluster.leader(), 100, 64);

            cluster.stopNode("a");
            Running second = cluster.leader();
            cluster.addMany(second, 100, 64);
            Running restarted = cluster.startNode("a");
            Await.until("a has what it missed", () -> restarted.machine().sum.get() == 200);

            Await.until(
                    "leadership moves to a",
                    () -> second.raft()
                            .transferLeadershipTo(PeerTransport.peerId("a"))
                            .isOk());
            Await.until("a leads", () -> cluster.leader().equals(restarted));
            cluster.addMany(restarted, 100, 64);
            assertThat(cluster.readAt(cluster.running("far")).get(10, TimeUnit.SECONDS))
                    .isEqualTo(300);
        }
    }

    @Test
    @Tag("long")
    void entriesOfUpTo64MebibytesCauseNoElection() throws Exception {
        int mib = 1 << 20;
        try (SmallDisk disk = inMemory();
                RaftCluster cluster =
                        RaftCluster.start(disk.folder(), Shape.usual().electionTimeoutMillis(6_000))) {
            Running leader = cluster.leader();

            cluster.addMany(leader, 4, mib);
            cluster.addMany(leader, 1, 16 * mib);
            cluster.addMany(leader, 1, 64 * mib);

            for (Running node : cluster.running().values()) {
                Await.until(
                        "all is applied everywhere", () -> node.machine().sum.get() == 6);
            }
            assertThat(cluster.leaderStarts()).isEqualTo(1);
        }
    }

    @Test
    void pipelinedEntriesArriveInOrder() throws Exception {
        try (LoggedLines logged = new LoggedLines(Level.WARN);
                SmallDisk disk = inMemory();
                RaftCluster cluster = RaftCluster.start(disk.folder(), Shape.usual())) {
            Running leader = cluster.leader();
            Await.until(
                    "the learner is there",
                    () -> cluster.running("far").machine().applied.get() == 0
                            && cluster.readAt(cluster.running("far"))
                                    // It may not know its leader yet.
                                    .handle((_, failure) -> failure == null)
                                    .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                                    .join());

            cluster.addMany(leader, 200, 200_000);

            for (Running node : cluster.running().values()) {
                Await.until(
                        "all is applied everywhere", () -> node.machine().sum.get() == 200);
            }
            assertThat(logged.containing("term_unmatched")).isEmpty();
            assertThat(leader.transport().counters().bytesSent()).isGreaterThan(3L * 200 * 200_000);
        }
    }

    @Test
    void aPushedCommitIndexReachesTheLearnerWithoutAHeartbeat() throws Exception {
        // Heartbeats come every 30 s, so without the push the last entry stays unapplied on the followers and the
        // learner.
        try (RaftCluster cluster = RaftCluster.start(directory, Shape.usual().electionTimeoutMillis(300_000))) {
            Running leader = cluster.leader();
            Running learner = cluster.running("far");
            Await.until(
                    "the leader replicates to the learner", () -> learner.raft().getLastLogIndex() > 0);

            for (int i = 1; i <= 20; i++) {
                cluster.addMany(leader, 1, 64);
                leader.transport()
                        .pushCommit(
                                RaftCluster.GROUP,
                                leader.machine().term.get(),
                                leader.machine().applied.get());
                int written = i;
                for (Running node : cluster.running().values()) {
                    Await.until("the write shows", () -> node.machine().sum.get() == written);
                }
            }
            assertThat(leader.transport().counters().commitPushes()).isPositive();
        }
    }

    @Test
    void delaysAreAddedInBothDirections() throws Exception {
        LinkDelay wan = (from, to) -> from.equals("far") ? 50_000_000 : to.equals("far") ? 30_000_000 : 0;
        try (RaftCluster cluster = RaftCluster.start(directory, Shape.usual().delay(wan))) {
            cluster.addMany(cluster.leader(), 10, 64);
            Running learner = cluster.running("far");
            Await.until("the learner has it", () -> learner.machine().sum.get() == 10);

            long start = System.nanoTime();
            long sum = cluster.readAt(learner).get(10, TimeUnit.SECONDS);
            long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);

            assertThat(sum).isEqualTo(10);
            assertThat(elapsedMillis).isGreaterThanOrEqualTo(80);
        }
    }

    @Test
    void aLearnerIsGivenASnapshotOverADelayedLink() throws Exception {
        LinkDelay wan = (from, to) -> from.equals("far") || to.equals("far") ? 40_000_000 : 0;
        Shape shape = Shape.usual().delay(wan).snapshotBallastBytes(6 << 20);
        try (RaftCluster cluster = RaftCluster.startVoters(directory, shape)) {
            Running leader = cluster.leader();
            cluster.addMany(leader, 500, 64);
            // The log is compacted up to the previous snapshot.
            assertThat(cluster.snapshot(leader).get(10, TimeUnit.SECONDS).isOk())
                    .isTrue();
            cluster.addMany(leader, 1, 64);
            assertThat(cluster.snapshot(leader).get(10, TimeUnit.SECONDS).isOk())
                    .isTrue();

            Running learner = cluster.startNode("far");

            Await.until("the learner has it all", () -> learner.machine().sum.get() == 501);
            assertThat(learner.machine().snapshotsLoaded).hasValue(1);
            cluster.addMany(leader, 1, 64);
            assertThat(cluster.readAt(learner).get(10, TimeUnit.SECONDS)).isEqualTo(502);
        }
    }

    @Test
    @Tag("long")
    void aSilentPeerIsDisconnectedAndReconnected() throws Exception {
        Set<String> frozen = ConcurrentHashMap.newKeySet();
        LinkDelay freezing = (from, to) -> frozen.contains(from) || frozen.contains(to) ? 3_600_000_000_000L : 0;
        TransportOptions usual = TransportOptions.defaults();
        TransportOptions impatient = new TransportOptions(
                usual.messageBytesMax(),
                usual.queuedBytesMax(),
                Duration.ofMillis(500),
                Duration.ofMillis(300),
                usual.backoffMin(),
                Duration.ofMillis(200),
                usual.keepAlive(),
                usual.keepAliveTimeout());
        try (RaftCluster cluster = RaftCluster.start(
                directory,
                Shape.usual().electionTimeoutMillis(2_000).delay(freezing).limits(impatient))) {
            Running leader = cluster.leader();
            cluster.addMany(leader, 10, 64);
            Running silent = cluster.running("b");
            Await.until("b has it", () -> silent.machine().sum.get() == 10);

            frozen.add("b");
            cluster.addMany(leader, 10, 64);
            Await.until("a has left b", () -> !leader.transport().isConnected("b"));
            frozen.clear();

            Await.until("b has caught up", () -> silent.machine().sum.get() == 20);
            assertThat(leader.transport().counters().timeouts()).isPositive();
        }
    }

    /**
     * JRaft holds its lock while it reads the log for the peer, and the disk may hang; a timer must still get an
     * answer.
     */
    @Test
    @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
    void aPeersAcknowledgedIndexIsKnownWhileItsReplicatorIsBusy() throws Exception {
        try (RaftCluster cluster = RaftCluster.start(directory, Shape.usual())) {
            Running leader = cluster.leader();
            cluster.addMany(leader, 10, 64);
            PeerRpcClient client = clientOf(leader);
            List<PeerId> others = leader.raft().listPeers().stream()
                    .filter(peer -> !peer.equals(leader.raft().getNodeId().getPeerId()))
                    .toList();
            PeerId known = others.getFirst();
            PeerId unknown = others.getLast();
            Await.until("one has it", () -> client.acknowledgedIndex(known) >= 10);
            ThreadId replicator = Objects.requireNonNull(client.replicator(known));
            ThreadId neverAsked = Objects.requireNonNull(client.replicator(unknown));

            CompletableFuture<Void> busy = new CompletableFuture<>();
            CompletableFuture<Void> done = new CompletableFuture<>();
            Thread reader = Thread.ofPlatform().daemon().start(() -> {
                replicator.lock();
                neverAsked.lock();
                busy.complete(null);
                done.join();
                neverAsked.unlock();
                replicator.unlock();
            });
            busy.join();

            assertThat(client.acknowledgedIndex(known)).isGreaterThanOrEqualTo(10);
            assertThat(client.acknowledgedIndex(unknown)).isZero();

            done.complete(null);
            reader.join();
            Await.until("the other has it", () -> client.acknowledgedIndex(unknown) >= 10);
        }
    }

    private static PeerRpcClient clientOf(Running node) {
        AbstractClientService service = (AbstractClientService) ((NodeImpl) node.raft()).getRpcService();
        return (PeerRpcClient) service.getRpcClient();
    }

    /** For network-only tests, which should not depend on a busy machine's disk. */
    private SmallDisk inMemory() throws IOException {
        return SmallDisk.mount(directory.resolve("memory"), 1_024);
    }
}
