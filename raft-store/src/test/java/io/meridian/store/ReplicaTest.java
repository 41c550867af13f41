// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.store.TestClient.Result;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of three voters and a learner accepts writes and serves reads. */
final class ReplicaTest {
    @TempDir
    Path directory;

    @Test
    void aWriteIsAcknowledgedAndVisibleOnEveryReplica() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();

            Result.Applied set = client.run(cluster, "SET k v");

            assertThat(set.replies()).containsExactly(Reply.OK);
            assertThat(set.index()).isPositive();
            for (Replica replica : cluster.replicas()) {
                Await.until("it is applied everywhere", () -> replica.appliedIndex() >= set.index());
                Await.until("it serves", replica::isServing);
                assertThat(TestClient.read(replica, "GET k")).isEqualTo(Reply.Bulk.of("v"));
                assertThat(replica.incarnation())
                        .isEqualTo(cluster.leader().incarnation())
                        .isNotZero();
            }
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void piggybackedReadsRunInOrderBetweenWrites() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();

            Result.Applied first = client.run(cluster, "GET k", "SET k 1", "GET k", "SET k 2", "GET k");
            List<CompletableFuture<Result>> rest = new ArrayList<>();
            Replica leader = cluster.leader();
            for (int i = 3; i < 200; i++) {
                rest.add(client.send(leader, "SET k " + i));
                rest.add(client.send(leader, "GET k"));
            }

            assertThat(first.replies())
                    .containsExactly(Reply.NIL, Reply.OK, Reply.Bulk.of("1"), Reply.OK, Reply.Bulk.of("2"));
            for (int i = 3; i < 200; i++) {
                assertThat(((Result.Applied) TestClient.get(rest.get((i - 3) * 2 + 1))).replies())
                        .containsExactly(Reply.Bulk.of(Integer.toString(i)));
            }
        }
    }

    /** A client that caches the old value may be another connection of the program that just wrote the new one. */
    @Test
    void listenersAreNotifiedOfAChangeBeforeItsWriterIsAnswered() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            AtomicBoolean heard = new AtomicBoolean();
            cluster.leader().whenChanged(0, 0, Bytes.of("k"), () -> heard.set(true));
            for (int i = 0; i < 200; i++) {
                heard.set(false);
                client.run(cluster, "SET k " + i);
                assertThat(heard).isTrue();
            }
        }
    }

    /** A new leader starts with an entry without commands, which raises a session's minimum index. */
    @Test
    void readOnlyBatchesReportAnIndexThatCountsAllEntries() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            Result.Applied set = client.run(cluster, "SET k v");
            cluster.stop(cluster.leaderName());
            Replica leader = cluster.leader();
            Await.until("its first entry counts", () -> leader.visibleIndex() > set.index());
            long seen = leader.visibleIndex();

            Result.Applied read = client.run(cluster, "GET k");

            assertThat(read.index()).isGreaterThanOrEqualTo(seen);
        }
    }
}
