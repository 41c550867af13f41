// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import com.google.protobuf.ByteString;
import io.meridian.control.backup.Targets;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.RdbImport;
import io.meridian.engine.family.dump.ValueCheck;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.PartsStream;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * The files of databases' backups in the cluster's backup target. Thread-safe; its methods block, and throw
 * {@link JobException}, whose messages do not reveal where the target is.
 *
 * <pre>
 * cluster/_databases/uuid/backup/file-n    the chunks of a part, each with a checksum; see GroupFiles
 *                   /_nodes/node           shows that the node uses this storage
 * </pre>
 */
final class BackupStorage implements AutoCloseable {
    static final int CHUNK_BYTES = 4 << 20;

    /** A string of the maximum size with the longest key. A stream or a JSON document cannot be split either. */
    static final int COMMAND_BYTES_MAX = 66 << 20;

    /** A value that is decoded for validation may use up to 1/N of the heap. */
    private static final int HEAP_PER_VALUE = 4;

    private static final String NOT_SHARED = ": all nodes must share one 'backup.folder' or 'backup.s3.bucket'";

    private final Optional<Target> target;
    private final String cluster;
    private final String node;

    /**
     * Receives the commands that load a backup, as {@code RestoreCommands.loadLine} takes them. The arguments are valid
     * only during the call.
     */
    @FunctionalInterface
    interface Commands {
        void accept(int number, List<Bytes> args);
    }

    BackupStorage(Optional<Target> target, String cluster, String node) {
        this.target = target;
        this.cluster = cluster;
        this.node = node;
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
        return new GroupFiles(
                target.orElseThrow(() -> JobException.permanent("on node " + node + ", " + Targets.NOT_CONFIGURED)),
                ofCluster,
                "_databases/" + name);
    }

    private GroupFiles folderOf(BackupRecord backup) {
        return folder(backup.getCluster(), backup.getDatabase() + "/" + backup.getId());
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

        BackupPartRecord finish(long keys, long memoryBytes) {
            return part.setSha256(ByteString.copyFrom(digest.digest()))
                    .setKeys(keys)
                    .setMemoryBytes(memoryBytes)
                    .build();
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
     * Reads a part, checks each chunk and each value, and passes on its commands, which are the same each time. Returns
     * only if the whole part is intact and every key can be restored.
     */
    void read(BackupRecord backup, BackupPartRecord part, Commands commands) {
        MessageDigest digest = sha256();
        GroupFiles folder = folderOf(backup);
        InputStream file = new PartsStream(part.getChunks(), number -> {
            Bytes chunk = folder.get(part.getFile() + "-" + number);
            digest.update(chunk.array(), chunk.offset(), chunk.length());
            return chunk;
        });
        ValueCheck values =
                new ValueCheck(FeatureLevels.LEVEL_3, Runtime.getRuntime().maxMemory() / HEAP_PER_VALUE);
        try {
            var _ = new RdbImport(file, COMMAND_BYTES_MAX, values, receiverFor(commands)).read();
        } catch (UnusableException | CorruptBytesException damaged) {
            requireSharedWith(backup, part.getNode());
            throw JobException.permanent("a file of the backup is damaged or missing", damaged);
        } catch (IOException failed) {
            throw unavailable("read", failed);
        }
        if (!ByteString.copyFrom(digest.digest()).equals(part.getSha256())) {
            throw JobException.permanent("the backup is damaged: its checksum does not match its content");
        }
    }

    private static RdbImport.Receiver receiverFor(Commands commands) {
        return new RdbImport.Receiver() {
            @Override
            public void line(int number, List<Bytes> args) {
                commands.accept(number, args);
            }

            @Override
            public void hidden(Bytes key, Bytes value) {
                commands.accept(HiddenKeyspace.NUMBER, List.of(key, value));
            }

            @Override
            public void skipped(long number, Bytes key, String reason) {
                // The error is stored and logged, so it must not name the key.
                throw JobException.permanent("a key is too large to be restored, or invalid: " + reason);
            }
        };
    }

    /** Deletes the matching files of a backup. Another cluster's files are left alone: it may still use them. */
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
        } catch (IOException failed) {
            throw unavailable("delete from", failed);
        }
    }

    @Override
    public void close() {
        target.ifPresent(Target::close);
    }
}
