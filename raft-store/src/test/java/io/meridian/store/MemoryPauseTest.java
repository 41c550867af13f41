// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.meridian.engine.Reply;
import io.meridian.store.common.Membership;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.memory.MemoryPauses;
import io.meridian.store.transport.LoggedLines;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Node b has learners of groups x and y, and too little memory for all of its replicas. */
final class MemoryPauseTest {
    private static final long HEAP_BYTES = 12_000_000;
    private static final int KEYS = 60;
    private static final Membership X = new Membership("x/0", List.of("x"), List.of("b"));
    private static final Membership Y = new Membership("y/0", List.of("y"), List.of("b"));
    private static final Membership OWN = new Membership("b/0", List.of("b"), List.of());

    @TempDir
    Path directory;

    private static void run(Replica replica, String line) {
        assertThat(TestClient.untilApplied(() -> replica, new TestClient().batch(line))
                        .replies())
                .noneMatch(reply -> reply instanceof Reply.Failure);
    }

    /** Uses half of b's heap with a few bytes of log. */
    private static void fill(Replica replica) {
        for (int key = 0; key < KEYS; key++) {
            run(replica, "SETRANGE k" + key + " 100000 x");
        }
    }

    private static void save(Replica replica) {
        Await.until("a snapshot is saved", () -> {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            replica.snapshot(saved::complete);
            return saved.join();
        });
    }

    private static void awaitKeys(Replica replica, int keys) {
        Await.until(
                replica.group() + " serves " + keys + " keys",
                () -> TestClient.read(replica, "DBSIZE").equals(Reply.Int.of(keys)));
    }

    /** While b is down, group x is emptied and group y is filled; b returns while x is unreachable. */
    @ParameterizedTest(name = "y sends a snapshot: {0}")
    @MethodSource("logCuts")
    @Tag("scaled")
    void aLearnerThatDoesNotFitIsPausedUntilThereIsMemory(boolean isLogCut) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("x", "y"), List.of("b"))) {
            cluster.tuning(cluster.tuning().withMemoryBytesMax(HEAP_BYTES * 60 / 100));
            try (StoreCluster.Opened y = cluster.open("y")) {
                Replica leader = y.store().start(Y);
                try (StoreCluster.Opened x = cluster.open("x");
                        StoreCluster.Opened b = cluster.open("b")) {
                    Replica emptied = x.store().start(X);
                    Replica learner = b.store().start(X);
                    awaitKeys(b.store().start(Y), 0);
                    fill(emptied);
                    awaitKeys(learner, KEYS);
                    save(learner);
                }
                fill(leader);
                for (int i = 0; isLogCut && i < 2; i++) {
                    run(leader, "SETRANGE k0 0 " + i);
                    save(leader);
                }
                // The second start finds on disk the state that did not fit the first time.
                try (StoreCluster.Opened b = cluster.open("b")) {
                    startWithoutRoom(b.store());
                }
                try (StoreCluster.Opened b = cluster.open("b")) {
                    startWithoutRoom(b.store());

                    try (StoreCluster.Opened x = cluster.open("x")) {
                        run(x.store().start(X), "FLUSHALL");

                        Replica resumed = b.store().replica(Y.group()).orElseThrow();
                        awaitKeys(resumed, KEYS);
                        assertThat(resumed.degradation()).isEmpty();
                        Await.until("equal digests", () -> resumed.digest().equals(leader.digest()));
                    }
                }
            }
        }
    }

    @Test
    @Tag("long")
    void aLearnerThatIsPausedWhileItsLogWaitsForSpaceResumes() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("b"), 64);
                StoreCluster cluster = new StoreCluster(directory, List.of("x"), List.of("b"));
                LoggedLines lines = new LoggedLines(Level.WARN)) {
            cluster.tuning(cluster.tuning().withMemoryBytesMax(HEAP_BYTES * 60 / 100));
            try (StoreCluster.Opened x = cluster.open("x");
                    StoreCluster.Opened b = cluster.open("b")) {
                b.store().walkMemory().heapBytes(HEAP_BYTES);
                Replica leader = x.store().start(X);
                Replica learner = b.store().start(X);
                Replica own = b.store().start(OWN);
                run(own, "SET own 1");
                fill(leader);
                awaitKeys(learner, KEYS);
                // Enough for the learner to accept entries, but not for the zeros that its log preallocates.
                disk.fill(48 << 10);
                Await.until("its log waits", () -> {
                    run(leader, "SET padding " + "x".repeat(4_000));
                    return !lines.containing("waits for disk space").isEmpty();
                });

                // The voter grows, and the learner must make room.
                b.store().walkMemory().heapBytes(HEAP_BYTES / 2);
                run(own, "SETRANGE own 400000 x");

                Await.until("it holds nothing", () -> learner.memoryBytes() == 0);
                assertThat(learner.status().problem()).isEmpty();
                disk.free();
                b.store().walkMemory().heapBytes(2 * HEAP_BYTES);
                awaitKeys(learner, KEYS + 1);
                Await.until("equal digests", () -> learner.digest().equals(leader.digest()));
            }
        }
    }

    static Stream<Boolean> logCuts() {
        return Stream.of(true, false).limit(Suite.scaled(1, 2));
    }

    private static void startWithoutRoom(Store store) throws Exception {
        store.walkMemory().heapBytes(HEAP_BYTES);
        Replica own = store.start(OWN);
        Replica stale = store.start(X);
        Replica filled = store.start(Y);

        Await.until(
                "the filled group is paused, and holds nothing",
                () -> filled.degradation().equals(Optional.of(MemoryPauses.PAUSED)) && filled.memoryBytes() == 0);

        assertThat(filled.isServing()).isFalse();
        assertThat(filled.status().problem()).isEmpty();
        assertThat(stale.memoryBytes()).isGreaterThan(HEAP_BYTES / 2);
        assertThat(store.memoryBytesPeak()).isLessThan(HEAP_BYTES * 80 / 100);
        run(own, "SET own 1");
    }
}
