// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.failpoint.Failpoint;
import io.meridian.testkit.Await;
import java.io.File;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class SleepersOnFullDiskTest {
    private static final int KEYS = 40;

    @TempDir
    Path directory;

    private static String[] lines(int keys, String pattern) {
        return IntStream.range(0, keys)
                .mapToObj(i -> pattern.replace("KEY", "k" + i))
                .toArray(String[]::new);
    }

    private static long largestIn(File file) {
        return Stream.of(Objects.requireNonNullElse(file.listFiles(), new File[0]))
                .filter(child -> !child.getName().equals("log"))
                .mapToLong(SleepersOnFullDiskTest::largestIn)
                .reduce(file.length(), Math::max);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "flushed", "expired"})
    void theRemovedKeysOfASleepingDatabaseLeaveTheDisk(String how) throws Exception {
        try (SleepingCluster cluster = SleepingCluster.of(directory, "a")) {
            cluster.nodes.crash("a");
            cluster.nodes.tuning(cluster.nodes.tuning().withFreeBytesMin(256 << 20));
            Store store = cluster.nodes.start("a").store();
            cluster.run(1, lines(KEYS, "SETRANGE KEY 100000 x"));
            if (how.equals("expired")) {
                cluster.run(1, lines(KEYS, "EXPIRE KEY 3"));
            }
            cluster.sleep("a", 1);
            cluster.snapshot("a");
            store.failpoints().arm(Failpoint.DISK_LOW);

            if (!how.equals("expired")) {
                cluster.run(1, how.equals("flushed") ? new String[] {"FLUSHALL"} : lines(KEYS - 4, "DEL KEY"));
            }

            Await.until(
                    "no large file is left",
                    () -> largestIn(cluster.nodes.groupDirectoryOf("a").toFile()) < 1_000_000);
        }
    }
}
