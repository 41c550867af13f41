// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.backup.RecoveredSleepers;
import io.meridian.store.cold.ScratchStorage;
import io.meridian.store.common.Membership;
import io.meridian.store.files.FileErrors;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.RestoredState;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import io.meridian.store.sleep.SleepFolder;
import io.meridian.store.snapshot.ChecksummedSnapshots;
import io.meridian.store.snapshot.PartialSnapshot.Description;
import io.meridian.store.snapshot.SnapshotFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a recovered state the initial state of a group. It is written to each voter's directory while the node is down,
 * and becomes the replica's first snapshot when the group bootstraps. Learners get it from the leader.
 */
public final class RestoredReplica {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredReplica.class);

    /** The term of that snapshot: below every term of the new group, whatever terms the old one had. */
    private static final long TERM = 1;

    private final RestoredState restored;

    /**
     * A state that has been written but not yet verified.
     *
     * @param segments the folder for its segment files, which the caller must write before {@link #finish}
     * @param digest of the state after its reset for the new incarnation
     * @param sleepers those whose files were written
     */
    public record Written(Path file, Path segments, long index, String digest, List<SleepingKeys> sleepers) {}

    /** Takes the directory of a store that is not open; it need not exist. */
    public RestoredReplica(Path store, String group) {
        this(new RestoredState(store.resolve("groups").resolve(Membership.raftNameOf(group))));
    }

    public RestoredReplica(RestoredState restored) {
        this.restored = restored;
    }

    /** Throws if the node has a replica of the group. */
    public void requireNoReplica() throws StoreException {
        restored.requireNoReplica();
    }

    /** Whether a restore has finished here and the replica has not started since. */
    public boolean exists() {
        return restored.exists();
    }

    /** Throws unless this state equals the one that {@link #exists}. Calls {@link GroupState#resetForRestore} on it. */
    public void requireSame(GroupState state) throws StoreException {
        state.resetForRestore();
        restored.requireSame(state.appliedIndex(), state.digest().toString());
    }

    /**
     * Writes the state, modifying it first; see {@link GroupState#resetForRestore}.
     *
     * @param sleepers the files of its sleeping databases, which are copied
     * @param isLost whether one of those files does not exist
     */
    public Written write(GroupState state, SleepFile.Source sleepers, Predicate<SleepingKeys> isLost)
            throws IOException, StoreException {
        Path path = restored.begin();
        state.resetForRestore();
        var _ = save(state, path);
        List<SleepingKeys> copied =
                state.residency().sleepers().stream().filter(isLost.negate()).toList();
        for (SleepingKeys stub : copied) {
            try (InputStream in = sleepers.open(stub);
                    FileChannel copy = FileChannel.open(
                            path.resolveSibling(stub.fileName()),
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.WRITE)) {
                var _ = in.transferTo(Channels.newOutputStream(copy));
                copy.force(true);
            }
        }
        return new Written(
                path,
                restored.unfinishedSegments(),
                state.appliedIndex(),
                state.digest().toString(),
                copied);
    }

    /** Writes a state that no one else uses to a new file, syncs it, and returns the file's checksum. */
    static CRC32C save(GroupState state, Path path) throws IOException {
        CRC32C checksum = new CRC32C();
        SnapshotCursor cursor = state.beginSnapshot();
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            OutputStream out = new CheckedOutputStream(Channels.newOutputStream(file), checksum);
            boolean more = true;
            while (more) {
                more = cursor.take(SnapshotCursor.SLICE_BYTES.get());
                cursor.write(block -> append(out, block));
            }
            file.force(true);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        } finally {
            cursor.close();
        }
        return checksum;
    }

    private static void append(OutputStream out, Bytes block) {
        try {
            out.write(block.array(), block.offset(), block.length());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Reads the written state back and commits the restore if the digest matches. The caller should have released the
     * original state, so that the heap need not hold both.
     */
    public void finish(Written written, CommandTable commands) throws IOException {
        String digest;
        try (InputStream in = Files.newInputStream(written.file());
                ExecutorService cores = SnapshotFiles.newLoadPool();
                ScratchStorage cold = RecoveredSleepers.Scratch.in(
                                Objects.requireNonNull(written.file().getParent()))
                        .newStorage(commands.values())) {
            GroupState state = SnapshotReader.read(in, commands, cores, cold, _ -> {}, (_, _) -> {});
            digest = state.digest().toString();
            for (SleepingKeys stub : written.sleepers()) {
                Path file = written.file().resolveSibling(stub.fileName());
                Optional<String> problem = SleepFolder.problemWith(file, stub);
                if (problem.isPresent()) {
                    throw new IOException(
                            file + " does not hold sleeping database " + stub.database() + ": " + problem.get());
                }
            }
        } catch (CorruptBytesException corrupt) {
            throw new IOException(written.file() + " differs from what was written: " + corrupt.getMessage(), corrupt);
        }
        if (!digest.equals(written.digest())) {
            throw new IOException(written.file() + " does not hold the state that was written to it");
        }
        restored.finish(written.index(), digest);
    }

    /**
     * Gives a replica the segment files of a restored state that it will {@link #adopt}. Call it before they are
     * opened. Any other replica may get another state from the leader, with other batches under the same ids.
     */
    public static void adoptSegments(ReplicaFolder folder, Membership membership, String self) throws StoreException {
        if (!membership.initialVoters().contains(self) || folder.directoryId() != 0) {
            return;
        }
        try {
            new RestoredState(folder.directory()).moveSegmentsTo(folder.segments());
        } catch (IOException failed) {
            throw unusable(folder, failed);
        }
    }

    private static StoreException unusable(ReplicaFolder folder, IOException failed) {
        return new StoreException(
                "the state restored into " + folder.directory() + " cannot be used: " + FileErrors.text(failed),
                failed);
    }

    /**
     * Installs a restored state, if there is one, as the replica's first snapshot. Call it before Raft starts.
     *
     * @param isFirstVoter whether this is an initial voter; any other replica gets the state from the leader
     */
    static void adopt(ReplicaFolder folder, boolean isFirstVoter, RaftStorage storage, NodeOptions options)
            throws StoreException {
        RestoredState restored = new RestoredState(folder.directory());
        if (!restored.exists()) {
            return;
        }
        try {
            if (!isFirstVoter) {
                LOG.warn(
                        "the state restored into {} is not used: this replica is not an initial "
                                + "voter of the group",
                        folder.directory());
            } else if (folder.newestSnapshot() == 0) {
                install(
                        restored,
                        (ChecksummedSnapshots) storage.createSnapshotStorage(options),
                        options.getInitialConf());
            }
            restored.remove();
        } catch (IOException failed) {
            throw unusable(folder, failed);
        }
    }

    private static void install(RestoredState restored, ChecksummedSnapshots snapshots, Configuration members)
            throws IOException, StoreException {
        SnapshotMeta.Builder meta =
                SnapshotMeta.newBuilder().setLastIncludedIndex(restored.index()).setLastIncludedTerm(TERM);
        members.getPeers().forEach(voter -> meta.addPeers(voter.toString()));
        members.getLearners().forEach(learner -> meta.addLearners(learner.toString()));
        CRC32C checksum = new CRC32C();
        long bytes;
        try (InputStream in = new CheckedInputStream(Files.newInputStream(restored.file()), checksum)) {
            bytes = in.transferTo(OutputStream.nullOutputStream());
        }
        if (!snapshots.init(null)) {
            throw new IOException("the folder for snapshots cannot be created");
        }
        // The installation moves its files. It gets links, so that it can be repeated after a crash.
        Path links = restored.file().resolveSibling("links");
        Folders.deleteAll(links);
        Files.createDirectory(links);
        List<Path> sleepers = new ArrayList<>();
        for (Path sleeper : restored.sleepers()) {
            sleepers.add(linkInto(links, sleeper));
        }
        Path file = linkInto(links, restored.file());
        snapshots
                .install(new Description(meta.build(), Description.ofFile(bytes, checksum)), file, sleepers)
                .close();
    }

    private static Path linkInto(Path folder, Path file) throws IOException {
        Path link = folder.resolve(file.getFileName());
        Folders.link(link, file);
        return link;
    }
}
