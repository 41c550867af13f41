// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.Privileges;
import io.meridian.testkit.Prerequisites;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DevicesTest {
    @TempDir
    Path folder;

    @Test
    void powerLossDropsOnlyUnsyncedData() throws Exception {
        if (!Devices.areAvailable()) {
            Prerequisites.unsupported("block devices: the kernel offers no loop devices to this user");
        }
        try (Disks disks = Privileges.disks(Disks.of(folder, List.of("n")))) {
            Devices devices = Devices.on(disks, List.of("n"));
            Path file = disks.path("n").resolve("log");
            Files.writeString(file, "synced");
            try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
                written.force(true);
            }
            Files.writeString(file, ", and more", StandardOpenOption.APPEND);

            devices.cutPower("n");
            devices.restorePower("n");

            assertThat(file).hasContent("synced");
        }
        assertThat(Path.of("/proc/mounts")).content().doesNotContain(folder.toString());
    }
}
