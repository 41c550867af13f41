// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.meridian.engine.Reply;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.files.StoreException;
import io.meridian.store.legacy.StoreMigration;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.logstorage.StorageCallbacks;
import io.meridian.store.logstorage.TailLogStorage;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates logs that JRaft's RocksDB storage writes during the test; the server's tests use logs from real releases.
 */
final class RocksLogMigrationTest {
    @TempDir
    Path directory;

    /** Builds between the first two releases had today's entries and snapshots, and their log in RocksDB. */
    @Test
    void aGroupResumesFromRocksLogsWithCurrentEntries() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "INCR n");
            cluster.compactLog();
            client.run(cluster, "INCR n");
            cluster.awaitEqualDigests();
            cluster.nodes().forEach(cluster::stop);
            for (String node : cluster.nodes()) {
                moveIntoRocks(cluster.groupDirectoryOf(node).resolve("log"));
                migrate(cluster.groupDirectoryOf(node).resolve("../..").normalize());
            }

            cluster.startAll();

            assertThat(client.run(cluster, "INCR n").replies()).containsExactly(Reply.Int.of(3));
            cluster.awaitEqualDigests();
            assertThat(names(cluster.groupDirectoryOf("a").resolve("log"))).allMatch(SegmentLog::isOwnFile);
        }
    }

    @Test
    void thePlaceholderLeftByAResetIsNotAnEntry() throws Exception {
        Path log = emptyReplica(directory);

        migrate(directory);

        try (SegmentLog migrated = SegmentLog.open(log, _ -> {})) {
            assertThat(migrated.lastIndex()).isZero();
        }
    }

    @Test
    void withoutSpaceForTheCopyTheOldFilesStay() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 200)) {
            Path log = emptyReplica(disk.folder());
            disk.fill(50 * SmallDisk.MIB);

            assertThatExceptionOfType(StoreException.class)
                    .isThrownBy(() -> migrate(disk.folder()))
                    .withMessageContainingAll("MiB must be free", "Nothing was changed");
            assertThat(names(log)).contains("CURRENT");

            disk.free();
            migrate(disk.folder());
            assertThat(names(log)).isNotEmpty().allMatch(SegmentLog::isOwnFile);
        }
    }

    private static void migrate(Path store) throws IOException, StoreException {
        StoreMigration migration = new StoreMigration(store);
        assertThat(migration.isNeeded()).isTrue();
        migration.prepare(AllCommands.TABLE, Map.of());
        migration.install();
        assertThat(migration.isNeeded()).isFalse();
    }

    /** Creates a replica whose log was reset, and returns the log's folder. */
    private static Path emptyReplica(Path store) throws IOException {
        Path replica = Files.createDirectories(store.resolve("groups/g-a"));
        new IdentityFile(replica, "replica").write(Map.of("group", "a"));
        LogStorage rocks = opened(new RocksDBLogStorage(replica.resolve("log").toString(), new RaftOptions()));
        assertThat(rocks.reset(1)).isTrue();
        assertThat(rocks.getLastLogIndex()).isOne();
        rocks.shutdown();
        return replica.resolve("log");
    }

    private static void moveIntoRocks(Path folder) throws IOException {
        LogStorage log = opened(new TailLogStorage(folder, new StorageCallbacks() {}, NodeClock.ofSystem()));
        List<LogEntry> entries = LongStream.rangeClosed(log.getFirstLogIndex(), log.getLastLogIndex())
                .mapToObj(log::getEntry)
                .toList();
        log.shutdown();
        for (String name : names(folder)) {
            Files.delete(folder.resolve(name));
        }
        LogStorage rocks = opened(new RocksDBLogStorage(folder.toString(), new RaftOptions()));
        assertThat(rocks.truncatePrefix(log.getFirstLogIndex())).isTrue();
        assertThat(rocks.appendEntries(entries)).isEqualTo(entries.size());
        rocks.shutdown();
    }

    private static List<String> names(Path folder) {
        return List.of(Objects.requireNonNull(folder.toFile().list()));
    }

    private static LogStorage opened(LogStorage log) {
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("g");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        assertThat(log.init(options)).isTrue();
        return log;
    }
}
