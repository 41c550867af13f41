// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsyncedWritesTest {
    @TempDir
    Path folder;

    @Test
    void aPowerLossKeepsWhatWasSyncedAndAPrefixOfTheRestUpToASector() throws IOException {
        Set<String> outcomes = new HashSet<>();
        for (int seed = 0; seed < 300; seed++) {
            Path path = folder.resolve("file-" + seed);
            try (UnsyncedWrites unsynced = new UnsyncedWrites(path, Optional.empty());
                    RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                write(file, unsynced, 0, "a".repeat(1024));
                long beforeSync = unsynced.count();
                // This write begins during the sync.
                write(file, unsynced, 512, "b".repeat(1024));
                unsynced.syncUpTo(beforeSync);
                write(file, unsynced, 1536, "c".repeat(512));
                Path renamed = Files.move(path, folder.resolve("renamed-" + seed));

                unsynced.lose(new SplittableRandom(seed));

                outcomes.add(Files.readString(renamed).replaceAll("(.)\\1{511}", "$1"));
            }
        }

        assertThat(outcomes).containsExactlyInAnyOrder("aa", "ab", "abb", "abbc");
    }

    private static void write(RandomAccessFile file, UnsyncedWrites unsynced, long position, String text)
            throws IOException {
        var _ = unsynced.add(position, text.length(), 0);
        file.seek(position);
        file.writeBytes(text);
    }
}
