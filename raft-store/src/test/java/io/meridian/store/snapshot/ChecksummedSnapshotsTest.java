// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.StoreException;
import io.meridian.store.raft.RaftSettings;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot is used only if its metadata is intact. */
final class ChecksummedSnapshotsTest {
    private static final SnapshotMeta META = SnapshotMeta.newBuilder()
            .setLastIncludedIndex(7)
            .setLastIncludedTerm(3)
            .addPeers("a:1")
            .build();

    @TempDir
    Path directory;

    private final List<String> refusals = new ArrayList<>();
    private ChecksummedSnapshots snapshots;

    @BeforeEach
    void save() throws Exception {
        RaftSettings.load();
        snapshots = storage();
        assertThat(snapshots.init(null)).isTrue();
        SnapshotWriter writer = Objects.requireNonNull(snapshots.create());
        Files.writeString(Path.of(writer.getPath()).resolve("keyspace"), "keys");
        assertThat(writer.addFile("keyspace")).isTrue();
        assertThat(writer.saveMeta(META)).isTrue();
        writer.close();
    }

    private ChecksummedSnapshots storage() throws IOException, StoreException {
        ReplicaFolder folder = ReplicaFolder.open(directory, "cluster", "a", "here/0", List.of("a"));
        return new ChecksummedSnapshots(
                folder,
                new RetainedSnapshots(folder),
                new SnapshotInbox(
                        directory.resolve("partial"), new DiskSpace(directory, 0), () -> true, NodeClock.ofSystem()),
                new RaftOptions(),
                refusals::add,
                _ -> true);
    }

    @Test
    void anIntactSnapshotIsReadEvenAfterARestart() throws Exception {
        ChecksummedSnapshots again = storage();
        assertThat(again.init(null)).isTrue();

        for (ChecksummedSnapshots each : List.of(snapshots, again)) {
            try (SnapshotReader reader = Objects.requireNonNull(each.open())) {
                assertThat(reader.load()).isEqualTo(META);
                assertThat(reader.listFiles()).containsExactly("keyspace");
            }
        }
        assertThat(refusals).isEmpty();
    }

    @Test
    void metadataWithAFlippedBitIsRefused() throws Exception {
        byte[] complete = Files.readAllBytes(description());
        for (int bit = 0; bit < complete.length * 8; bit++) {
            byte[] damaged = complete.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));

            assertRefused(damaged);
        }
    }

    @Test
    void tornMetadataIsRefused() throws Exception {
        byte[] complete = Files.readAllBytes(description());
        for (int length = 0; length < complete.length; length++) {
            assertRefused(Arrays.copyOf(complete, length));
        }
    }

    @Test
    void aSnapshotWithoutItsChecksumIsRefusedAndNoneIsDeleted() throws Exception {
        Path older = Files.createDirectory(directory.resolve("snapshot/snapshot_5"));
        Files.delete(description().resolveSibling("seal"));

        assertThat(storage().init(null)).isFalse();
        assertThat(refusals).singleElement().asString().contains("snapshot_7");
        assertThat(older).exists();
        assertThat(snapshots.open()).isNull();
    }

    private Path description() {
        return directory.resolve("snapshot/snapshot_7/__raft_snapshot_meta");
    }

    private void assertRefused(byte[] content) throws Exception {
        refusals.clear();
        Files.write(description(), content);

        assertThat(storage().init(null)).isFalse();
        assertThat(refusals).singleElement().asString().contains("metadata of the snapshot");
        assertThat(snapshots.open()).isNull();
    }
}
