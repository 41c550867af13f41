// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.doctor.Finding;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.Target;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StorageMarkersTest {
    @TempDir
    private Path folder;

    @Test
    void aNodeDeletesOnlyItsOwnOldMarkers() throws IOException {
        Target target = new FolderTarget(folder);
        StorageMarkers other = new StorageMarkers(target, "shop", "us-10");
        assertThat(other.findings()).isEmpty();
        assertThat(new StorageMarkers(target, "shop", "us-1").findings()).isEmpty();

        StorageMarkers restarted = new StorageMarkers(target, "shop", "us-1");
        for (int i = 0; i <= StorageMarkers.KEPT; i++) {
            assertThat(restarted.findings()).isEmpty();
        }

        assertThat(restarted.last().getSeenList()).contains(other.last().getMark());
        assertThat(target.list("shop/")).hasSize(StorageMarkers.KEPT + 1);
    }

    @Test
    void unwritableStorageIsReported() {
        StorageMarkers marks = new StorageMarkers(new FolderTarget(folder.resolve("not-mounted")), "shop", "us-1");

        assertThat(marks.findings()).extracting(Finding::check).containsExactly("backup-fails");
        assertThat(marks.last().getMark()).isEmpty();
    }
}
