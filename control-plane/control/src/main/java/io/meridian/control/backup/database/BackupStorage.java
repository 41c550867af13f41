// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import com.google.protobuf.ByteString;
import io.meridian.control.backup.Targets;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.family.dump.RdbImport;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.family.dump.ValueCheck;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.segment.Segment;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.HeldSegments;
import io.meridian.store.backup.PartsStream;
import io.meridian.store.backup.SegmentUpload;
import io.meridian.store.backup.SharedFiles;
import io.meridian.store.backup.StoredSegment;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of databases' backups in the cluster's backup target. Thread-safe; its methods block, and throw
 * {@link JobException}, whose messages do not reveal where the target is.
 *
 * <pre>
 * cluster/_databases/uuid/backup/file-n          the chunks of a part, each with a checksum; see GroupFiles
 *                               /file-segments   the part's segments, if it has any
 *                        /segments/upload-n      their pieces, which the database's backups share; see SharedFiles
 *                   /_nodes/node                 shows that the node uses this storage
 * </pre>
 */
final class BackupStorage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupStorage.class);

    static final Threshold CHUNK_BYTES = new Threshold("database backup chunk bytes", 4 << 20, 4 << 10);

    /** Below feature level 4 each value must be decoded before the database is emptied, in up to 1/N of the heap. */
    private static final int HEAP_PER_REQUIRED_VALUE = 4;

    private static final String NOT_SHARED = ": all nodes must share one 'backup.folder' or 'backup.s3.bucket'";

    private final Optional<Target> target;
    private final String cluster;
    private final String node;
    private final Path spoolFolder;
    private final ReadMemory.Node memory;

    /**
     * Receives the commands that load a backup, as {@code RestoreCommands.loadLine} takes them. The arguments are valid
     * only during the call.
     */
    @FunctionalInterface
    interface Commands {
        void accept(int number, List<Bytes> args);

        /** Reports offsets of a segment that no node had when the backup was made. */
        default void lacks(Bytes segmentKey, long fromOffset, long endOffset) {}

        /** Reports at the end how many values were not decoded, so that only checksums cover them. */
        default void undecoded(long values) {}

        /** Called while a command of more than a chunk is being read, so that earlier ones can be released. */
        default void expectLarge() {}
    }

    BackupStorage(Optional<Target> target, String cluster, String node, Path spoolFolder, ReadMemory.Node memory) {
        this.memory = memory;
        this.target = target;
        this.cluster = cluster;
        this.node = node;
        this.spoolFolder = spoolFolder;
    }

    /** A view that keeps a local copy of each file that it reads, until it is closed. */
    BackupStorage spooled() {
        try {
            return new BackupStorage(
                    Optional.of(new SpooledTarget(requireTarget(), spoolFolder)), cluster, node, spoolFolder, memory);
        } catch (IOException failed) {
            throw JobException.retryable(
                    "node " + node + " cannot keep a copy of the backup; its log says why", failed);
        }
    }

    String cluster() {
        return cluster;
    }

    String node() {
        return node;
    }

    boolean isConfigured() {
        return target.isPresent();
    }

    private GroupFiles folder(String ofCluster, String name) {
        return new GroupFiles(requireTarget(), ofCluster, "_databases/" + name);
    }

    private Target requireTarget() {
        return target.orElseThrow(() -> JobException.permanent("on node " + node + ", " + Targets.NOT_CONFIGURED));
    }

    private GroupFiles folderOf(BackupRecord backup) {
        return folder(backup.getCluster(), backup.getDatabase() + "/" + backup.getId());
    }

    private SharedFiles<StoredSegment> segmentsOf(BackupRecord backup) {
        return StoredSegment.ofDatabase(folder(backup.getCluster(), backup.getDatabase()));
    }

    /** The name of a part's list of segments in the folder of its backup. */
    private static String listOf(String file) {
        return file + "-" + StoredSegment.LIST;
    }

    private JobException unavailable(String verb, IOException failed) {
        return JobException.retryable(
                "node " + node + " cannot " + verb + " the backup storage; its log says why", failed);
    }

    /** Leaves this node's marker. */
    void mark() {
        try {
            folder(cluster, "_nodes").put(node, Bytes.EMPTY);
        } catch (IOException failed) {
            throw unavailable("write to", failed);
        }
    }

    /** Whether a backup of this cluster still has files. A deleted one stays in its list until it has none. */
    boolean hasFilesOf(BackupRecord backup) {
        try {
            return isConfigured()
                    && backup.getCluster().equals(cluster)
                    && !folderOf(backup).list("").isEmpty();
        } catch (IOException failed) {
            throw unavailable("read", failed);
        }
    }

    /** Whether a node of the backup's cluster has left its marker in the storage that this node sees. */
    boolean isSharedWith(BackupRecord backup, String other) {
        try {
            return other.equals(node)
                    || folder(backup.getCluster(), "_nodes").list("").contains(other);
        } catch (IOException failed) {
            throw unavailable("read", failed);
        }
    }

    void requireSharedWith(BackupRecord backup, String other) {
        if (!isSharedWith(backup, other)) {
            throw JobException.permanent(
                    "node " + node + " does not see what node " + other + " wrote to the backup storage" + NOT_SHARED);
        }
    }

    /** Uploads one part of a backup. Not thread-safe. */
    final class Upload {
        private final BackupRecord backup;
        private final BackupPartRecord.Builder part;
        private final MessageDigest digest = sha256();

        Upload(BackupRecord backup, String group) {
            this.backup = backup;
            this.part = BackupPartRecord.newBuilder()
                    .setGroup(group)
                    .setNode(node)
                    .setFile(HexFormat.of()
                            .toHexDigits(ThreadLocalRandom.current().nextLong()));
        }

        void add(Bytes chunk) {
            try {
                folderOf(backup).put(part.getFile() + "-" + part.getChunks(), chunk);
            } catch (IOException failed) {
                throw unavailable("write to", failed);
            }
            digest.update(chunk.array(), chunk.offset(), chunk.length());
            part.setChunks(part.getChunks() + 1).setBytes(part.getBytes() + chunk.length());
        }

        /** Ends the RDB file. */
        void endFile(long keys, long memoryBytes, long eligibleBytes) {
            part.setSha256(ByteString.copyFrom(digest.digest()))
                    .setKeys(keys)
                    .setMemoryBytes(memoryBytes)
                    .setEligibleBytes(eligibleBytes);
        }

        /** @param check runs before each piece, and may throw */
        void addSegments(int database, List<Segment> segments, HeldSegments source, Runnable check) {
            try {
                SegmentUpload.Result uploaded = new SegmentUpload(segmentsOf(backup), source, (_, _, _) -> check.run())
                        .run(backup.getId() + "/" + listOf(part.getFile()), Map.of(database, segments));
                part.setLostBytes(uploaded.lost().all().stream()
                        .mapToLong(lost -> lost.segment().length())
                        .sum());
                part.setSegmentBytes(uploaded.bytes());
            } catch (IOException failed) {
                throw JobException.retryable(
                        "node " + node + " cannot copy the topics' records to the backup storage; its log says why",
                        failed);
            }
        }

        boolean lacksRecords() {
            return part.getLostBytes() > 0;
        }

        /** Reads the part back, and returns it only if it can be restored. */
        BackupPartRecord finish(Commands commands) {
            BackupPartRecord written = part.build();
            read(backup, written, new SegmentCommands.Options(0, true), FeatureLevels.KNOWN.highest(), true, commands);
            return written;
        }

        /** Deletes the RDB file. The segments stay, so that the next attempt need not send them again. */
        void discardFile() {
            delete(backup, name -> name.startsWith(part.getFile() + "-") && !name.equals(listOf(part.getFile())));
        }

        /** Deletes whatever was uploaded. */
        void discard() {
            delete(backup, name -> name.startsWith(part.getFile() + "-"));
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("this JDK has no SHA-256", missing);
        }
    }

    /**
     * Reads a part, checks each chunk and each value, and passes on its commands. Returns only if the whole part is
     * intact and every key can be restored. A value that the free heap cannot hold is covered only by the checksums.
     *
     * @param level the feature level at which the commands must run
     */
    void verify(BackupRecord backup, BackupPartRecord part, int level, Commands commands) {
        read(backup, part, new SegmentCommands.Options(0, false), level, true, commands);
    }

    /**
     * Like {@link #verify}, but leaves it to the group to decode the values. The commands are the same each time.
     *
     * @param salt makes the ids of the restored segments; see {@link SegmentCommands.Options}
     */
    void read(BackupRecord backup, BackupPartRecord part, long salt, int level, Commands commands) {
        read(backup, part, new SegmentCommands.Options(salt, false), level, false, commands);
    }

    private void read(
            BackupRecord backup,
            BackupPartRecord part,
            SegmentCommands.Options options,
            int level,
            boolean decodesValues,
            Commands commands) {
        MessageDigest digest = sha256();
        GroupFiles folder = folderOf(backup);
        RdbImport.Source file = chunksOf(part.getChunks(), number -> folder.get(part.getFile() + "-" + number), digest);
        try (ReadMemory held = new ReadMemory(memory)) {
            ValueCheck values = level >= FeatureLevels.LEVEL_4
                    ? new ValueCheck(level, decodesValues ? held::checkBytesMax : () -> 0, true)
                    : new ValueCheck(level, memory.heapBytes() / HEAP_PER_REQUIRED_VALUE);
            LongConsumer guard = commandBytes -> {
                if (commandBytes > CHUNK_BYTES.get()) {
                    commands.expectLarge();
                }
                held.command(commandBytes);
            };
            SharedFiles<StoredSegment> shared = segmentsOf(backup);
            boolean lacksRecords = part.getLostBytes() > 0;
            if (lacksRecords && level < FeatureLevels.LEVEL_4) {
                throw JobException.permanent("a backup that lacks records can be restored only from feature level 4");
            }
            List<StoredSegment> stored = part.getSegmentBytes() == 0 && !lacksRecords
                    ? List.of()
                    : shared.readList(backup.getId() + "/" + listOf(part.getFile()));
            SegmentCommands segments = new SegmentCommands(shared, stored, lacksRecords, options, commands);
            var _ = RdbImport.ofBackup(file, values, guard, receiverFor(commands, segments))
                    .read();
            commands.undecoded(values.uncheckedValues());
        } catch (UnusableException | CorruptBytesException damaged) {
            if (damaged instanceof UnusableException unusable && unusable.lacksKey()) {
                throw JobException.permanent(
                        "node " + node + " lacks the key that encrypts this backup; its log names the key", damaged);
            }
            requireSharedWith(backup, part.getNode());
            throw JobException.permanent("a file of the backup is damaged or missing", damaged);
        } catch (IOException failed) {
            throw unavailable("read", failed);
        }
        if (!ByteString.copyFrom(digest.digest()).equals(part.getSha256())) {
            throw JobException.permanent("the backup is damaged: its checksum does not match its content");
        }
    }

    /** A file in chunks of any length. The digest receives each chunk when it is first read. */
    static RdbImport.Source chunksOf(int count, PartsStream.Parts chunks, MessageDigest digest) {
        // The chunks' numbers by their positions, up to the first that has not been read.
        TreeMap<Long, Integer> starts = new TreeMap<>(Map.of(0L, 0));
        return position -> {
            Map.Entry<Long, Integer> first = Objects.requireNonNull(starts.floorEntry(position));
            InputStream rest = new PartsStream(count - first.getValue(), index -> {
                int number = first.getValue() + index;
                Bytes chunk = chunks.get(number);
                if (number == starts.lastEntry().getValue()) {
                    digest.update(chunk.array(), chunk.offset(), chunk.length());
                    starts.put(starts.lastKey() + chunk.length(), number + 1);
                }
                return chunk;
            });
            rest.skipNBytes(position - first.getKey());
            return rest;
        };
    }

    private static RdbImport.Receiver receiverFor(Commands commands, SegmentCommands segments) {
        return new RdbImport.Receiver() {
            @Override
            public void line(int number, List<Bytes> args) {
                commands.accept(number, args);
            }

            @Override
            public void hidden(Bytes key, Bytes value) throws IOException {
                if ((key.at(0) & 0xFF) == Segment.TABLE.tag()) {
                    segments.load(key, Segment.TABLE.codec().decode(value));
                } else {
                    commands.accept(HiddenKeyspace.NUMBER, List.of(key, value));
                }
            }

            @Override
            public void moreOfHidden(Bytes key, Bytes part) {
                commands.accept(RestoreCommands.MORE_NUMBER, List.of(key, part));
            }

            @Override
            public void skipped(long number, Bytes key, String reason) {
                // The error is stored and logged, so it must not name the key.
                throw JobException.permanent("a key is too large to be restored, or invalid: " + reason);
            }
        };
    }

    /**
     * Deletes the matching files of a backup, and then the segments that no backup names. Another cluster's files are
     * left alone: it may still use them.
     */
    void delete(BackupRecord backup, Predicate<String> which) {
        if (!backup.getCluster().equals(cluster)) {
            return;
        }
        GroupFiles folder = folderOf(backup);
        try {
            for (String name : folder.list("")) {
                if (which.test(name)) {
                    folder.delete(name);
                }
            }
            if (!segmentsOf(backup).deleteUnused()) {
                throw JobException.retryable("another backup of the database is being written or deleted");
            }
        } catch (UnusableException unreadable) {
            // That backup's own deletion gets here again.
            LOG.warn(
                    "unused segments stay until a backup with an unreadable list is deleted: {}",
                    unreadable.getMessage());
        } catch (IOException failed) {
            throw unavailable("delete from", failed);
        }
    }

    @Override
    public void close() {
        target.ifPresent(Target::close);
    }
}
