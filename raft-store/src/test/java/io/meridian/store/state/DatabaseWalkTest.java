// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.meridian.store.Replica;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database walk and the replica's snapshots exclude each other. */
final class DatabaseWalkTest {
    @TempDir
    Path directory;

    @Test
    void aWalkIsAbortedBeforeTheLogGetsTooLong() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(100_000)));
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            Replica replica = cluster.leader();
            AtomicReference<Optional<DatabaseWalk>> started = new AtomicReference<>(Optional.empty());
            Await.until(
                    "a walk begins",
                    () -> started.updateAndGet(_ -> replica.walk(0)).isPresent());

            try (DatabaseWalk walk = started.get().orElseThrow()) {
                assertThat(replica.walk(0)).isEmpty();
                client.run(cluster, "SET k " + "x".repeat(150_000));
                assertThat(walk.take()).isTrue();

                client.run(cluster, "SET k " + "x".repeat(200_000));
                Await.until("the walk is aborted", () -> catchThrowable(walk::check) instanceof IllegalStateException);
            }

            Await.until(
                    "a snapshot is saved",
                    () -> replica.counters().snapshotsSaved.sum() > 0);
        }
    }

    @Test
    void aWalkWaitsForTheOpenOneUntilItsTimeoutOrItsCheckEndsTheWait() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            Replica replica = cluster.leader();
            Duration ample = Duration.ofSeconds(30);
            DatabaseWalk first = replica.awaitWalk(0, ample, () -> {}).orElseThrow();

            assertThat(replica.awaitWalk(0, Duration.ofMillis(10), () -> {})).isEmpty();
            assertThat(catchThrowable(() -> replica.awaitWalk(0, ample, () -> {
                        throw new CancellationException();
                    })))
                    .isInstanceOf(CancellationException.class);

            AtomicInteger attempts = new AtomicInteger();
            Runnable closesFirst = () -> {
                if (attempts.incrementAndGet() == 3) {
                    first.close();
                }
            };
            try (DatabaseWalk second = replica.awaitWalk(0, ample, closesFirst).orElseThrow()) {
                assertThat(first.isClosed()).isTrue();
                assertThat(second.cursor().keyCount()).isEqualTo(1);
            }
        }
    }
}
