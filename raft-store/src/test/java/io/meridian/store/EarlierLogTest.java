// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.meridian.engine.Reply;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.transport.PeerTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of a version that kept it in RocksDB is taken over whole, or left as it is. */
final class EarlierLogTest {
    @TempDir
    Path directory;

    @Test
    void aGroupGoesOnFromTheDirectoriesOfTheVersionBefore() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "INCR n");
            cluster.cutLog();
            client.run(cluster, "INCR n");
            cluster.awaitEqualDigests();
            cluster.nodes().forEach(cluster::stop);
            for (String node : cluster.nodes()) {
                turnBack(cluster.groupDirectoryOf(node).resolve("log"));
            }

            cluster.startAll();

            assertThat(client.run(cluster, "INCR n").replies()).containsExactly(Reply.Int.of(3));
            cluster.awaitEqualDigests();
            assertThat(names(cluster.groupDirectoryOf("a").resolve("log"))).allMatch(SegmentLog::isOwnFile);
        }
    }

    @Test
    void entriesAndMembersAreTheSameAfterwards() {
        List<LogEntry> entries = entries(5, 40, 100_000);
        LogEntry members = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        members.setId(new LogId(41, 2));
        members.setPeers(List.of(PeerTransport.peerId("a"), PeerTransport.peerId("b", 7)));
        members.setOldPeers(List.of(PeerTransport.peerId("a")));
        members.setLearners(List.of(PeerTransport.peerId("far")));
        entries.add(members);
        writeAsBefore(directory, 5, entries);
        LogStorageOptions options = options();

        TailLogStorage log = ours(directory);
        assertThat(log.init(options)).isTrue();

        assertThat(all(log)).isEqualTo(entries);
        assertThat(options.getConfigurationManager().getLastConfiguration().toString())
                .isEqualTo(LogEntryCodec.membersOf(members).toString())
                .contains("b:1:7", "far:1");
        log.shutdown();
    }

    /** After a crash in the middle of the copy, the earlier version may have run again. */
    @Test
    void aCopyDoesNotCountWhileTheEarlierLogIsThere() {
        LogStorage copy = opened(ours(directory));
        copy.appendEntries(entries(1, 3, 10));
        copy.shutdown();
        writeAsBefore(directory, 1, entries(1, 6, 20));

        LogStorage log = opened(ours(directory));

        assertThat(all(log)).isEqualTo(entries(1, 6, 20));
        log.shutdown();
    }

    @Test
    void withoutRoomForTheCopyTheEarlierLogStays() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 200)) {
            Path folder = disk.folder().resolve("log");
            List<LogEntry> entries = entries(1, 20, 1 << 20);
            writeAsBefore(folder, 1, entries);
            // Enough for the copy, but not for the node's other groups beside it.
            disk.fill(50 * SmallDisk.MIB);

            assertThat(ours(folder).init(options())).isFalse();
            assertThat(names(folder)).contains("CURRENT").noneMatch(SegmentLog::isOwnFile);

            disk.free();
            LogStorage log = opened(ours(folder));
            assertThat(all(log)).isEqualTo(entries);
            log.shutdown();
        }
    }

    /** Makes a log's folder what the version before would have left. */
    private static void turnBack(Path folder) throws IOException {
        LogStorage log = opened(ours(folder));
        List<LogEntry> entries = all(log);
        log.shutdown();
        for (String name : names(folder)) {
            Files.delete(folder.resolve(name));
        }
        writeAsBefore(folder, log.getFirstLogIndex(), entries);
    }

    private static void writeAsBefore(Path folder, long firstIndex, List<LogEntry> entries) {
        LogStorage earlier = opened(new RocksDBLogStorage(folder.toString(), new RaftOptions()));
        assertThat(earlier.truncatePrefix(firstIndex)).isTrue();
        assertThat(earlier.appendEntries(entries)).isEqualTo(entries.size());
        earlier.shutdown();
    }

    private static List<LogEntry> entries(long first, long last, int bytes) {
        List<LogEntry> entries = new ArrayList<>();
        for (long index = first; index <= last; index++) {
            byte[] content = new byte[bytes];
            new Random(index).nextBytes(content);
            LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
            entry.setId(new LogId(index, 1));
            entry.setData(ByteBuffer.wrap(content));
            entries.add(entry);
        }
        return entries;
    }

    private static List<LogEntry> all(LogStorage log) {
        return LongStream.rangeClosed(log.getFirstLogIndex(), log.getLastLogIndex())
                .mapToObj(log::getEntry)
                .toList();
    }

    private static List<String> names(Path folder) {
        return List.of(Objects.requireNonNull(folder.toFile().list()));
    }

    private static TailLogStorage ours(Path folder) {
        return new TailLogStorage(folder, new RaftStorage.Owner() {});
    }

    private static LogStorage opened(LogStorage log) {
        assertThat(log.init(options())).isTrue();
        return log;
    }

    private static LogStorageOptions options() {
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("g");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        return options;
    }
}
