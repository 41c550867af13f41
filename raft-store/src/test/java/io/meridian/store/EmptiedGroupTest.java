// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.store.common.Membership;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One group filled a node's memory earlier and another fills it now; a restart must not need memory for both. */
@Tag("long")
final class EmptiedGroupTest {
    private static final long LIMIT = 8 << 20;
    private static final Membership EMPTIED = new Membership("us", List.of("a"), List.of());
    private static final Membership FILLED = new Membership("eu", List.of("a"), List.of());

    @TempDir
    Path directory;

    private static void run(Replica replica, String line) {
        assertThat(TestClient.untilApplied(() -> replica, new TestClient().batch(line))
                        .replies())
                .noneMatch(reply -> reply.toString().contains("OOM"));
    }

    /** Uses three quarters of the limit with a few bytes of log. */
    private static void fill(Replica replica) {
        for (int key = 0; key < 60; key++) {
            run(replica, "SETRANGE k" + key + " 100000 x");
        }
    }

    @ParameterizedTest(name = "what was removed is in a snapshot: {0}")
    @ValueSource(booleans = {true, false})
    void anEmptiedGroupSavesASnapshotOnceAnotherUsesItsMemory(boolean wasSaved) throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning()
                    .withMemoryBytesMax(LIMIT)
                    .withSnapshots(new SnapshotCadence(1L << 40, 1L << 40, 50, Long.MAX_VALUE)));
            try (StoreCluster.Opened node = cluster.open("a")) {
                Replica emptied = node.store().start(EMPTIED);
                Replica filled = node.store().start(FILLED);
                fill(emptied);
                if (wasSaved) {
                    Await.until("a snapshot", () -> isSaved(emptied));
                }
                run(emptied, "FLUSHALL");
                long saved = emptied.counters().snapshotsSaved.sum();
                assertThat(saved).isEqualTo(wasSaved ? 1 : 0);

                fill(filled);

                Await.until(
                        "a snapshot of the emptied group",
                        () -> emptied.counters().snapshotsSaved.sum() > saved);
                assertThat(filled.counters().snapshotsSaved.sum()).isZero();
            }
        }
    }

    private static boolean isSaved(Replica replica) {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        replica.snapshot(saved::complete);
        return saved.join();
    }
}
