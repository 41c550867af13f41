// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.Folders;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over a log that an earlier version has kept in RocksDB, which is loaded for nothing else.
 *
 * <p>As long as RocksDB's file {@code CURRENT} is there, its log counts, and a copy that a crash has left is made anew.
 * Without that file the copy counts, and earlier versions refuse the replica's directory.
 */
final class EarlierLog {
    private static final Logger LOG = LoggerFactory.getLogger(EarlierLog.class);
    private static final Pattern OF_ROCKSDB =
            Pattern.compile("\\d+\\.(log|sst|dbtmp)|(MANIFEST|OPTIONS)-.+|LOG(\\.old\\..+)?|LOCK|IDENTITY");
    private static final int APPEND_BYTES = 1 << 20;

    /** Left to the node's other groups, which may run already. */
    private static final long SPARE_BYTES = 64 << 20;

    private EarlierLog() {}

    /** Does nothing where the folder has no such log. Needs as much space again as the folder takes, and 64 MiB. */
    static void takeOver(Path folder) throws IOException {
        Path current = folder.resolve(ReplicaFolder.EARLIER_LOG);
        if (Files.exists(current)) {
            copy(folder);
            Files.delete(current);
            Folders.sync(folder);
        }
        if (Files.exists(folder.resolve(SegmentLog.MANIFEST))) {
            delete(folder, OF_ROCKSDB.asMatchPredicate());
        }
    }

    private static void copy(Path folder) throws IOException {
        // Before RocksDB is opened, which writes, and would fail in its own words.
        requireRoom(folder);
        LogStorage earlier = open(folder);
        try {
            delete(folder, SegmentLog::isOwnFile);
            try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
                copy(earlier, log, folder);
            } catch (IOException failed) {
                // Most likely the disk is full: the earlier version must find it no fuller than it left it.
                delete(folder, SegmentLog::isOwnFile);
                throw failed;
            }
        } finally {
            earlier.shutdown();
        }
    }

    private static void copy(LogStorage earlier, SegmentLog log, Path folder) throws IOException {
        long first = earlier.getFirstLogIndex();
        long last = earlier.getLastLogIndex();
        LOG.info("copies entries {} to {} in {} from the files of an earlier version, once", first, last, folder);
        log.reset(first);
        List<LogRecord> records = new ArrayList<>();
        long bytes = 0;
        for (long index = first; index <= last; index++) {
            LogEntry entry = earlier.getEntry(index);
            if (entry == null) {
                throw new IOException("the log of an earlier version in " + folder + " has lost entry " + index);
            }
            records.add(LogEntryCodec.recordOf(entry));
            bytes += records.getLast().content().remaining();
            if (bytes >= APPEND_BYTES || index == last) {
                log.append(records);
                records.clear();
                bytes = 0;
            }
        }
    }

    private static void requireRoom(Path folder) throws IOException {
        long needed = SPARE_BYTES;
        for (Path file : files(folder, _ -> true)) {
            // What an earlier try has left makes room.
            boolean isDeleted = SegmentLog.isOwnFile(file.getFileName().toString());
            needed += isDeleted ? -file.toFile().length() : file.toFile().length();
        }
        if (Files.getFileStore(folder).getUsableSpace() < needed) {
            throw new IOException("to copy it from the files of an earlier version, " + (needed >> 20)
                    + " MiB must be free: nothing is damaged, make room and start the node again");
        }
    }

    private static LogStorage open(Path folder) throws IOException {
        RaftOptions raft = new RaftOptions();
        raft.setOpenStatistics(false);
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("earlier");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        LogStorage earlier = new RocksDBLogStorage(folder.toString(), raft);
        if (!earlier.init(options)) {
            throw new IOException(
                    "the log of an earlier version in " + folder + " cannot be opened, the lines before say why");
        }
        return earlier;
    }

    private static void delete(Path folder, Predicate<String> names) throws IOException {
        for (Path file : files(folder, names)) {
            Files.delete(file);
        }
    }

    private static List<Path> files(Path folder, Predicate<String> names) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> names.test(file.getFileName().toString())).toList();
        }
    }
}
