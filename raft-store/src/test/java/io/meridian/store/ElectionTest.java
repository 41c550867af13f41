// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import io.meridian.engine.Reply;
import io.meridian.proto.Epoch;
import io.meridian.testkit.Await;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class ElectionTest {
    private static final int HOUR_MILLIS = 3_600_000;

    /** A round trip takes more than two election timeouts, as between nodes that are starved of CPU. */
    @Test
    void votersThatAnswerSlowerThanTheElectionTimeoutElectALeaderAndCommit(@TempDir Path directory) throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            String leader = cluster.leaderName();
            long delayNanos = cluster.tuning().electionTimeoutMillis() * 1_100_000L;
            cluster.delay((_, _) -> delayNanos);
            cluster.crash(leader);
            long applied = cluster.replicas().stream()
                    .mapToLong(Replica::appliedIndex)
                    .max()
                    .orElseThrow();

            Await.until(
                    "a new leader has committed an entry",
                    () -> cluster.replicas().stream().anyMatch(Replica::isLeader));
            new TestClient().run(cluster, "SET k w");

            Await.until(
                    "both voters have applied the write",
                    () -> cluster.replicas().stream().allMatch(replica -> replica.appliedIndex() > applied));
        }
    }

    @Test
    void aVoterThatMissedAnAdditionHelpsToElectTheNewVoter(@TempDir Path directory) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("d"))) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000));
            cluster.startAll();
            new TestClient().run(cluster, "SET k old");
            cluster.awaitEqualDigests();
            cluster.crash("a");
            cluster.want(List.of("a", "c", "d"), Epoch.getDefaultInstance());
            Await.until(
                    "d has replaced b",
                    () -> cluster.replicas().stream()
                            .filter(Replica::isLeader)
                            .anyMatch(leader -> leader.raft().listPeers().stream()
                                    .map(PeerId::getIp)
                                    .sorted()
                                    .toList()
                                    .equals(List.of("a", "c", "d"))));
            new TestClient().run(cluster, "SET k new");
            cluster.awaitEqualDigests();

            cluster.crash("b");
            cluster.crash("c");
            cluster.start("a");

            assertThat(new TestClient().run(cluster, "APPEND k er", "GET k").replies())
                    .endsWith(Reply.Bulk.of("newer"));
        }
    }

    @Test
    void aDeadLeaderIsDetectedWithoutWaitingForJraftsTimer(@TempDir Path directory) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000));
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            cluster.awaitEqualDigests();
            String leader = cluster.leaderName();
            Field timer = NodeImpl.class.getDeclaredField("electionTimer");
            timer.setAccessible(true);
            for (Replica replica : cluster.replicas()) {
                ((RepeatedTimer) timer.get(replica.raft())).reset(HOUR_MILLIS);
            }

            cluster.crash(leader);

            Await.until(
                    "both voters have given the leader up",
                    () -> cluster.replicas().stream()
                            .noneMatch(replica -> replica.leader().orElse("").equals(leader)));
        }
    }
}
