// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.command.CommandTable;
import io.meridian.store.log.Folders;
import io.meridian.store.snapshot.ChecksummedSnapshots;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.store.snapshot.SnapshotFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.zip.CRC32C;

/** One snapshot in the directory of a replica that is not running. */
public record OfflineSnapshot(Path folder) {
    public static OfflineSnapshot at(Path snapshots, long index) {
        return new OfflineSnapshot(snapshots.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index));
    }

    /** The file with the group's state. */
    public Path file() {
        return folder.resolve(SnapshotFiles.FILE);
    }

    /** Raft's metadata: index, term and members. Throws IOException on a checksum mismatch. */
    public SnapshotMeta meta() throws IOException {
        return table().getMeta();
    }

    /** The CRC-32C that {@link #file} had when it was written, in hexadecimal. */
    String checksum() throws IOException {
        return table().getFileMeta(SnapshotFiles.FILE).getChecksum();
    }

    private LocalSnapshotMetaTable table() throws IOException {
        Optional<String> problem = ChecksummedSnapshots.problemWith(folder);
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        if (problem.isPresent() || !table.loadFromFile(metaFile())) {
            throw new IOException(problem.orElse(metaFile() + " cannot be read"));
        }
        return table;
    }

    /** Loads the state; throws CorruptBytesException if the file is damaged. */
    public GroupState load(CommandTable commands) throws IOException {
        try (InputStream in = Files.newInputStream(file());
                ExecutorService cores = SnapshotFiles.newLoadPool()) {
            GroupState state = SnapshotReader.read(in, commands, cores);
            SleepFile.wakeFrom(state, stub -> Files.newInputStream(folder.resolve(stub.fileName())));
            return state;
        }
    }

    /** Creates the snapshot and syncs it. */
    public void write(SnapshotMeta meta, GroupState state) throws IOException {
        if (state.residency().sleepingCount() > 0) {
            throw new IOException("the state has sleeping databases, whose keys this snapshot would lack");
        }
        Files.createDirectories(folder);
        CRC32C checksum = RestoredReplica.save(state, file());
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        table.setMeta(meta);
        table.addFile(SnapshotFiles.FILE, Description.ofFile(Files.size(file()), checksum));
        if (!table.saveToFile(metaFile())) {
            throw new IOException(metaFile() + " cannot be written");
        }
        ChecksummedSnapshots.writeChecksum(folder);
        Folders.sync(folder.resolve(".."));
    }

    private String metaFile() {
        return folder.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString();
    }
}
