// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.Privileges;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class DisksTest {
    @TempDir
    Path folder;

    @Test
    void diskCanBeFilledDuringWrites() throws Exception {
        Optional<Disks> mounted = Disks.of(folder, List.of("n"));
        try (Disks disks = Privileges.disks(mounted)) {
            FileStore disk = Files.getFileStore(disks.path("n"));
            long standard = disk.getTotalSpace();
            AtomicBoolean isDone = new AtomicBoolean();
            Thread writer = Thread.ofPlatform().start(() -> {
                while (!isDone.get()) {
                    writeUntilFull(disks.path("n").resolve("file"));
                }
            });
            try {
                for (int i = 0; i < 30; i++) {
                    disks.fill("n", 0);
                    assertThat(disk.getTotalSpace()).isLessThan(standard);
                    disks.restoreSize("n");
                    assertThat(disk.getTotalSpace()).isEqualTo(standard);
                }
            } finally {
                isDone.set(true);
                writer.join();
            }
        }
    }

    private static void writeUntilFull(Path file) {
        byte[] some = new byte[16 << 10];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < 4_000; i++) {
                out.write(some);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("space");
        }
    }
}
