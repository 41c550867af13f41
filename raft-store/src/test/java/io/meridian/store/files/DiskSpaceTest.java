// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSpaceTest {
    @TempDir
    Path directory;

    /** Each snapshot frees a little space; without hysteresis, leadership would flap with every one. */
    @Test
    void aFullDiskStaysFullUntilItHasMuchMoreSpace() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 64)) {
            DiskSpace space = new DiskSpace(disk.folder(), 16 * SmallDisk.MIB);
            assertIs(space, false, false);

            disk.fill(24 * SmallDisk.MIB);
            assertIs(space, false, false);
            disk.fill(15 * SmallDisk.MIB);
            assertIs(space, true, true);
            disk.free();
            disk.fill(24 * SmallDisk.MIB);
            assertIs(space, false, true);
            disk.free();
            assertIs(space, false, false);
        }
    }

    @Test
    void theLastSpaceIsReservedForWorkThatFreesSpace() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 64)) {
            DiskSpace space = new DiskSpace(disk.folder(), 32 * SmallDisk.MIB);
            disk.fill(20 * SmallDisk.MIB);
            assertIs(space, true, true);
            assertThat(space.isExhausted()).isFalse();
            assertThat(space.hasSpaceForSnapshot(7 * SmallDisk.MIB)).isTrue();
            assertThat(space.hasSpaceForSnapshot(9 * SmallDisk.MIB)).isFalse();
            assertThat(space.hasSpaceForEntries(11 * SmallDisk.MIB, true)).isTrue();
            assertThat(space.hasSpaceForEntries(13 * SmallDisk.MIB, true)).isFalse();
            assertThat(space.hasSpaceForEntries(0, false)).isFalse();
            assertThat(space.hadSpaceForNewLeader(8 * SmallDisk.MIB)).isTrue();
            assertThat(space.hadSpaceForNewLeader(10 * SmallDisk.MIB)).isFalse();

            space.saving(13 * SmallDisk.MIB);
            assertThat(space.isLow()).isFalse();
            disk.fill(15 * SmallDisk.MIB);
            space.refresh();
            space.saving(7 * SmallDisk.MIB);
            assertThat(space.isLow()).as("however much the snapshot takes").isTrue();
            assertThat(space.isExhausted()).isTrue();

            space.saving(-20 * SmallDisk.MIB);
            disk.free();
            disk.fill(20 * SmallDisk.MIB);
            assertIs(space, true, true);
        }
    }

    /** Otherwise the node would regain leadership each time, and its groups would stall on its disk again. */
    @Test
    void aDiskThatHangsIntermittentlyIsNotTrustedInBetween() throws Exception {
        DiskSpace space = new DiskSpace(directory, 0);
        assertThat(space.hasHungRecently(System.nanoTime())).isFalse();

        space.setHanging(true, System.nanoTime());
        space.setHanging(false, System.nanoTime());

        assertThat(space.isHanging()).isFalse();
        assertThat(space.hasHungRecently(System.nanoTime())).isTrue();
        assertThat(space.hasHungRecently(System.nanoTime() + TimeUnit.MINUTES.toNanos(11)))
                .isFalse();
    }

    private static void assertIs(DiskSpace space, boolean low, boolean full) throws Exception {
        space.refresh();
        assertThat(space.isLow()).isEqualTo(low);
        assertThat(space.isFull()).isEqualTo(full);
    }
}
