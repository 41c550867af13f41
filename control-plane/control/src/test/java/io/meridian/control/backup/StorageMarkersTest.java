// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.control.doctor.Finding;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StorageMarkersTest {
    @TempDir
    private Path folder;

    @Test
    void aNodeDeletesOnlyItsOwnOldMarkers() throws IOException {
        Target target = new FolderTarget(folder);
        StorageMarkers other = new StorageMarkers(target, "shop", "us-10", _ -> true);
        assertThat(other.findings()).isEmpty();
        assertThat(new StorageMarkers(target, "shop", "us-1", _ -> true).findings())
                .isEmpty();

        StorageMarkers restarted = new StorageMarkers(target, "shop", "us-1", _ -> true);
        for (int i = 0; i <= StorageMarkers.KEPT; i++) {
            assertThat(restarted.findings()).isEmpty();
        }

        assertThat(restarted.last().getSeenList()).contains(other.last().getMark());
        assertThat(target.list("shop/")).hasSize(StorageMarkers.KEPT + 1);
    }

    @Test
    void unwritableStorageIsReported() {
        StorageMarkers marks =
                new StorageMarkers(new FolderTarget(folder.resolve("not-mounted")), "shop", "us-1", _ -> true);

        assertThat(marks.findings()).extracting(Finding::check).containsExactly("backup-fails");
        assertThat(marks.last().getMark()).isEmpty();
    }

    @Test
    void aMemberWithAnotherKeyIsReported() {
        assertThat(withKeys("us-1", "1").findings()).isEmpty();
        assertThat(withKeys("us-2", "2", "1").findings()).isEmpty();
        assertThat(withKeys("removed", "3", "2", "1").findings()).isEmpty();

        assertThat(withKeys("us-1", "1").findings())
                .singleElement()
                .asString()
                .contains("backup-key-missing", "node us-2");
    }

    private StorageMarkers withKeys(String node, String... digits) {
        List<BackupKey> keys = Stream.of(digits)
                .flatMap(digit -> BackupKey.parseAll(digit.repeat(64)).stream())
                .toList();
        Target target =
                new EncodedTarget(new FolderTarget(folder), new BackupSettings.Encryption(keys, true), () -> true);
        return new StorageMarkers(target, "shop", node, name -> name.startsWith("us-"));
    }
}
