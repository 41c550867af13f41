// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.StoreException;
import io.meridian.store.files.VoteFile;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sole voter is given an older copy of its directory, and starts in earlier terms than the lost history. */
@Tag("long")
final class OlderCopyTest {
    /** More than a leader sends before the first is answered. */
    private static final int REQUESTS = 260;

    @TempDir
    Path directory;

    @Test
    void aLearnerWithACompactedLogDetectsTheOlderCopy() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            // All later starts then depend on the copy's terms and the random offset.
            cluster.wallError("a", Duration.ofHours(1));
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            cluster.stop("a");
            cluster.wallError("a", Duration.ZERO);
            Path copy = directory.resolve("copy");
            copyAll(cluster.directoryOf("a"), copy);
            // Each start skips some terms, and a single start is unlikely to skip as many.
            for (int starts = 0; starts < 3; starts++) {
                cluster.start("a");
                cluster.leader();
                cluster.stop("a");
            }
            cluster.start("a");
            Replica far = cluster.replica("far");
            for (int snapshot = 0; snapshot < 3; snapshot++) {
                long index = 0;
                for (int i = 0; i < 150; i++) {
                    index = client.run(cluster, "SET k lost").index();
                }
                long last = index;
                Await.until("it has what came later", () -> far.appliedIndex() >= last);
                SnapshotTest.awaitSnapshot(far);
            }
            cluster.stop("far");
            long lost = term(cluster);
            do {
                cluster.stop("a");
                deleteAll(cluster.directoryOf("a"));
                copyAll(copy, cluster.directoryOf("a"));
                cluster.start("a");
                cluster.leader();
            } while (term(cluster) >= lost);
            TestClient later = new TestClient();
            for (int i = 0; i < REQUESTS; i++) {
                later.run(cluster, "SET k " + "n".repeat(400_000));
            }
            // Over a long link, each answer describes a time before the previous answers arrived.
            cluster.delay((_, _) -> 100_000_000);

            Replica again = cluster.start("far").replica();

            Await.until("it stops", () -> again.status().problem().orElse("").contains("has bootstrapped again"));
        }
    }

    private static long term(StoreCluster cluster) throws StoreException {
        return Long.parseLong(new IdentityFile(cluster.groupDirectoryOf("a").resolve("meta"), VoteFile.NAME)
                .read()
                .getOrDefault("term", ""));
    }

    private static void copyAll(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static void deleteAll(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
