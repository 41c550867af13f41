// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import static io.meridian.store.LostDiskTest.awaitLockedOut;
import static io.meridian.store.LostDiskTest.deleteAll;
import static io.meridian.store.LostDiskTest.stateOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import io.meridian.proto.Hello;
import io.meridian.proto.JoinRequest;
import io.meridian.store.Replica;
import io.meridian.store.ReplicaInternals;
import io.meridian.store.Store;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.membership.Replacement.State;
import io.meridian.store.transport.PeerTransport;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a replacement is refused, and when it is reported as done; {@code LostDiskTest} covers the data. */
final class ReplacementsTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    @TempDir
    Path directory;

    /** The operator may then stop the next node. */
    @Test
    @Tag("long")
    void aReplacementIsDoneOnlyWhenTheNodeHasTheLog() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            cluster.lead("a");
            long index = 0;
            for (int i = 0; i < 40; i++) {
                index = new TestClient()
                        .run(cluster, "SET k " + "v".repeat(1 << 20))
                        .index();
            }
            cluster.stop("c");
            deleteAll(cluster.directoryOf("c"));
            cluster.delay((from, to) -> from.equals("c") || to.equals("c") ? 100_000_000 : 0);
            Replica empty = cluster.start("c").replica();
            awaitLockedOut(empty);

            Await.until("it is replaced", () -> stateOf(cluster.running("a").store(), "c") == State.DONE);

            assertThat(ReplicaInternals.raftOf(empty).getLastLogIndex()).isGreaterThanOrEqualTo(index);
        }
    }

    @Test
    void aVoterIsNotReplacedIfItIsIntactOrTheGroupHasNoMajority() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            Store store = cluster.running("a").store();
            Await.until("nothing is to be done", () -> stateOf(store, "b") == State.DONE);
            cluster.stop("b");
            Await.until("it has not asked", () -> stateOf(store, "b") == State.REFUSED);
            cluster.stop("c");
            deleteAll(cluster.directoryOf("c"));
            awaitLockedOut(cluster.start("c").replica());
            assertThat(stateOf(store, "c")).isNotEqualTo(State.DONE);

            cluster.start("b");

            new TestClient().run(cluster, "SET k w");
            Await.until("it is replaced", () -> stateOf(store, "c") == State.DONE);
            cluster.awaitEqualDigests();
        }
    }

    /** The leader lists the new voter immediately, but the next leader knows of it only if the change is committed. */
    @Test
    @Tag("long")
    void aReplacementIsDoneOnlyWhenTheOtherVoterKnowsOfIt() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            cluster.lead("a");
            new TestClient().run(cluster, "SET k v");
            cluster.stop("c");
            deleteAll(cluster.directoryOf("c"));
            Replica empty = cluster.start("c").replica();
            awaitLockedOut(empty);
            cluster.delay((from, to) -> from.equals("a") && to.equals("b") ? 600_000_000 : 0);

            Await.until("it is replaced", () -> stateOf(cluster.running("a").store(), "c") == State.DONE);

            assertThat(((NodeImpl) ReplicaInternals.raftOf(cluster.replica("b")))
                            .getCurrentConf()
                            .getPeers())
                    .contains(ReplicaInternals.raftOf(empty).getNodeId().getPeerId());
        }
    }

    /**
     * A leader counts a lost voter as alive for one more election timeout, and so continues without a third voter. Here
     * the old voter really keeps running, which holds that state for as long as the test needs.
     */
    @Test
    @Tag("long")
    void aLeaderDoesNotRemoveAVoterThatItsMajorityDependsOn() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            cluster.lead("a");
            new TestClient().run(cluster, "SET k v");
            cluster.stop("b");
            Members members = cluster.replica("a").members();
            JoinRequest emptyNode = JoinRequest.newBuilder()
                    .setHello(Hello.newBuilder().setFromNode("c"))
                    .setDirectoryId(7)
                    .build();
            Store store = cluster.running("a").store();

            Await.until("it would be refused", () -> {
                var _ = members.changes().statusOf(emptyNode);
                Replacement dryRun = store.replace("c", true).getFirst();
                return dryRun.state() == State.REFUSED && dryRun.text().contains("only 1 of its voters are up");
            });

            var _ = members.changes().statusOf(emptyNode);
            assertThat(stateOf(store, "c")).isEqualTo(State.REFUSED);
            new TestClient().run(cluster, "SET k w");
            assertThat(ReplicaInternals.raftOf(cluster.leader()).listPeers()).contains(PeerTransport.peerId("c"));
        }
    }
}
