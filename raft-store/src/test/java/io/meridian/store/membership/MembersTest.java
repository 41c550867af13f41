// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.ThreadId;
import io.meridian.engine.Reply;
import io.meridian.proto.Epoch;
import io.meridian.store.Replica;
import io.meridian.store.ReplicaInternals;
import io.meridian.store.SnapshotTest;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.testkit.Await;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes on real replicas. */
final class MembersTest {
    private static final Epoch FIRST = Epoch.getDefaultInstance();

    @TempDir
    Path directory;

    private static void awaitVoters(StoreCluster cluster, String... nodes) {
        Await.until(
                "the voters are " + List.of(nodes),
                () -> cluster.replicas().stream()
                        .anyMatch(replica -> replica.isLeader()
                                && replica.members().report(false).getAwaits().isEmpty()));
        assertThat(ReplicaInternals.raftOf(cluster.leader()).listPeers())
                .extracting(PeerId::getIp)
                .containsExactlyInAnyOrder(nodes);
    }

    @Test
    @Tag("long")
    void aLearnerThatIsPromotedKeepsWhatItHasAppliedAndAppliesNothingTwice() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "INCR n");
            Replica far = cluster.replica("far");
            cluster.awaitEqualDigests();
            SnapshotTest.awaitSnapshot(far);
            new TestClient().run(cluster, "INCR n");
            cluster.awaitEqualDigests();

            cluster.want(List.of("far"), FIRST);

            awaitVoters(cluster, "far");
            assertThat(new TestClient().run(cluster, "INCR n").replies()).containsExactly(Reply.Int.of(3));
            assertThat(far.counters().snapshotsLoaded()).isZero();
            cluster.awaitEqualDigests();
        }
    }

    /** The new voter has acknowledged all entries before JRaft starts waiting for that. */
    @Test
    void aLearnerIsPromotedEvenWithoutWrites() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("x"))) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000));
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            Node leader = ReplicaInternals.raftOf(cluster.leader());
            Field field = NodeImpl.class.getDeclaredField("replicatorGroup");
            field.setAccessible(true);
            ReplicatorGroup real = (ReplicatorGroup) field.get(leader);
            AtomicBoolean wasLate = new AtomicBoolean();
            InvocationHandler late = (_, method, arguments) -> {
                if (method.getName().equals("waitCaughtUp")) {
                    ThreadId replicator = real.getReplicator((PeerId) arguments[1]);
                    Await.until(
                            "it has answered", () -> Replicator.getNextIndex(replicator) > leader.getLastLogIndex());
                    wasLate.set(true);
                }
                return method.invoke(real, arguments);
            };
            field.set(
                    leader,
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ReplicatorGroup.class}, late));

            cluster.want(List.of("a", "x"), FIRST);

            awaitVoters(cluster, "a", "x");
            assertThat(wasLate).isTrue();
        }
    }

    /** JRaft waits for it to catch up for as long as it answers heartbeats. */
    @Test
    @Tag("long")
    void aJoiningVoterWithAFullDiskBlocksNoLaterChange() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("full"))) {
            for (String voter : List.of("a", "b", "c")) {
                cluster.start(voter);
            }
            for (int i = 0; i < 100; i++) {
                new TestClient().run(cluster, "INCR n");
            }
            cluster.tuning(cluster.tuning().withFreeBytesMin(Long.MAX_VALUE / 16));
            cluster.start("full");
            cluster.want(List.of("a", "b", "c", "full"), FIRST);
            Await.until(
                    "it is being added",
                    () -> cluster.leader().members().report(false).getAwaits().startsWith("node full"));

            cluster.want(List.of("a", "b"), FIRST);

            awaitVoters(cluster, "a", "b");
        }
    }

    /** It has persisted that it should start an epoch, and is stopped before it leads. */
    @Test
    @Tag("long")
    void theSourceOfAnAbandonedFailoverDoesNotLeadAlongsideTheNextOne() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("x", "y"))) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000));
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            cluster.crash("a");
            Epoch.Builder epoch = Epoch.newBuilder()
                    .addAllTerms(cluster.replica("y").members().report(true).getTermsList());
            cluster.stop("y");
            cluster.want(List.of("x", "y"), epoch.setNumber(1).setSource("x").build());
            Await.until(
                    "it has entered the epoch",
                    () -> cluster.replica("x").members().report(false).getEpoch() == 1);
            cluster.crash("x");

            cluster.want(List.of("x", "y"), epoch.setNumber(2).setSource("y").build());
            Replica given = cluster.start("x").replica();

            assertThat(given.members().report(false).getVotes()).isFalse();
            cluster.start("y");
            awaitVoters(cluster, "x", "y");
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }
}
