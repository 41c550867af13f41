// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideFolderTest {
    @Test
    void theSegmentsOfADeletedDatabaseAreErasedFromAnOldReplicaThatHasOthers(@TempDir Path path) throws IOException {
        Path segments = Files.createDirectories(ReplicaFolder.segmentsIn(path.resolve(LostFolder.REPLICA)));
        Path kept = Files.createFile(segments.resolve(new SegmentName(1, 5).fileName()));
        Path deleted = Files.createFile(segments.resolve(new SegmentName(12, 5).fileName()));
        SetAsideFolder folder = new SetAsideFolder(path);
        assertThat(folder.databases()).containsExactly(1, 12);

        assertThat(folder.erase(Set.of(12))).isTrue();

        assertThat(deleted).doesNotExist();
        assertThat(kept).exists();
        assertThat(folder.databases()).containsExactly(1);
    }
}
