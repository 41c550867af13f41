// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.testing.Batches;
import io.meridian.store.TestClient.Result;
import io.meridian.store.state.NoDigestException;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica in any state returns its digest, or the reason why it cannot. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class DigestTest {
    @TempDir
    Path directory;

    @Test
    void aReplicaThatStoppedInsideAnEntryHasNoDigest() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            Replica replica = cluster.leader();
            CommandBatch poison = client.batch("SET k w");
            Batches.write(poison, 0, 0, Args.of("GET", "k"));

            assertThat(TestClient.get(TestClient.submit(replica, poison))).isInstanceOf(Result.Failed.class);

            assertThatThrownBy(replica::digest)
                    .isInstanceOf(NoDigestException.class)
                    .hasMessageContaining("could not be applied");
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            replica.snapshot(saved::complete);
            assertThat(saved.get(30, TimeUnit.SECONDS)).isFalse();
        }
    }

    @Test
    void aClosedReplicaStillHasADigest() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            Replica replica = cluster.leader();
            ReplicaDigest open = replica.digest();

            cluster.stop("a");

            assertThat(replica.digest()).isEqualTo(open);
        }
    }

    @Test
    void entriesAreAppliedAndSnapshotsSavedWhileDigestsAreComputed() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(1 << 20)));
            cluster.startAll();
            TestClient client = new TestClient();
            AtomicBoolean digesting = new AtomicBoolean(true);
            Replica leader = cluster.leader();
            Thread asking = Thread.ofPlatform().start(() -> {
                while (digesting.get()) {
                    leader.digest();
                }
            });
            for (int i = 0; i < 300; i++) {
                client.run(cluster, "SET k" + i + " " + "x".repeat(10_000));
            }
            digesting.set(false);
            asking.join();

            cluster.awaitEqualDigests();
            Await.until("a snapshot", () -> {
                CompletableFuture<Boolean> saved = new CompletableFuture<>();
                leader.snapshot(saved::complete);
                return TestClient.get(saved);
            });
        }
    }
}
