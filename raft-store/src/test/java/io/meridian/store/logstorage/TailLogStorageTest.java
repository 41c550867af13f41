// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import io.meridian.engine.Reply;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.SegmentLog;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A log with a cached tail reads like a plain list, whatever was truncated and replaced before. */
final class TailLogStorageTest {
    private static final int STEPS = Suite.scaled(200, 800);

    @TempDir
    Path directory;

    private final List<String> failures = new CopyOnWriteArrayList<>();

    static LongStream seeds() {
        return Suite.seeds(1, 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void everyReadMatchesAPlainList(long seed) {
        try (Pair pair = new Pair(directory, new Random(seed));
                Reader reader = new Reader(pair)) {
            for (int step = 0; step < STEPS && !reader.hasFailed(); step++) {
                pair.step();
                pair.assertEqual();
            }
        }
    }

    /**
     * If the persisted commit index counted them, a restart after a crash would mistake the leader's entries for
     * another history.
     */
    @Test
    void entriesAboutToBeReplacedAreNotStable() {
        TailLogStorage log = open(directory);
        try {
            assertThat(log.appendEntries(List.of(entry(1, 1, 100), entry(2, 1, 100))))
                    .isEqualTo(2);
            assertThat(log.stableIndex(_ -> 1)).isEqualTo(2);

            LongUnaryOperator replaced = index -> index < 2 ? 1 : 2;
            assertThat(log.stableIndex(replaced)).isZero();
            assertThat(log.truncateSuffix(1)).isTrue();
            assertThat(log.appendEntry(entry(2, 2, 100))).isTrue();
            assertThat(log.stableIndex(replaced)).isEqualTo(2);
        } finally {
            log.shutdown();
        }
    }

    @Test
    void entriesPresentAtOpenCountAsSyncedUntilTheyAreReplaced() {
        TailLogStorage before = open(directory);
        assertThat(before.appendEntries(List.of(entry(1, 1, 100), entry(2, 1, 100))))
                .isEqualTo(2);
        before.shutdown();

        TailLogStorage log = open(directory);
        try {
            assertThat(log.syncedIndex(_ -> 1)).isEqualTo(2);
            assertThat(log.syncedIndex(_ -> 2)).isZero();
            assertThat(log.truncateSuffix(1)).isTrue();
            assertThat(log.syncedIndex(_ -> 1)).isZero();
        } finally {
            log.shutdown();
        }
    }

    /** The read already holds the old entry when it is truncated. */
    @Test
    void anEntryReadJustBeforeItsTruncationIsNotCached() {
        LogTail tail = new LogTail();

        LogEntry read = tail.get(2, _ -> {
            tail.resetTo(2);
            return entry(2, 1, 100);
        });

        assertThat(text(read)).isEqualTo(text(entry(2, 1, 100)));
        assertThat(tail.get(2, _ -> null)).isNull();
    }

    @Test
    void moreSmallEntriesThanTheCacheHoldsCanBeRead() {
        TailLogStorage log = open(directory);
        List<LogEntry> entries = LongStream.rangeClosed(1, 2L * LogTail.ENTRIES_MAX + 5)
                .mapToObj(index -> entry(index, 1, 10))
                .toList();

        assertThat(log.appendEntries(entries)).isEqualTo(entries.size());

        assertThat(entries)
                .allMatch(entry -> entry.equals(log.getEntry(entry.getId().getIndex())));
        log.shutdown();
    }

    /** JRaft treats such an entry as a conflict, and would truncate the acknowledged entries after it. */
    @Test
    void anUnreadableEntryStopsTheReplicaAndNothingIsTruncated() throws IOException {
        TailLogStorage before = open(directory);
        // Longer than a block, because opening reads the last entry and caches its block.
        assertThat(before.appendEntries(List.of(entry(1, 1, 10_000), entry(2, 1, 100))))
                .isEqualTo(2);
        before.shutdown();
        TailLogStorage log = open(directory);
        Path segment;
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            segment = files.min(Path::compareTo).orElseThrow();
        }
        byte[] complete = Files.readAllBytes(segment);
        Files.write(segment, new byte[complete.length]);

        assertThat(log.getEntry(1)).isNull();

        assertThat(failures).singleElement().asString().contains("its log cannot be read", "is damaged: entry 1");
        assertThat(log.truncateSuffix(0)).isFalse();
        log.shutdown();
        Files.write(segment, complete);
        TailLogStorage again = open(directory);
        assertThat(again.getLastLogIndex()).isEqualTo(2);
        again.shutdown();
    }

    /** The replica may have acknowledged it without knowing that it was committed. */
    @Test
    void afterAShutdownADamagedLastEntryIsNoTornWrite() throws IOException {
        TailLogStorage before = open(directory);
        assertThat(before.appendEntry(entry(1, 1, 100))).isTrue();
        before.shutdown();
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            Files.write(files.min(Path::compareTo).orElseThrow(), new byte[0]);
        }

        assertThatThrownBy(() -> SegmentLog.verify(directory.resolve("log")))
                .hasMessageContaining("is damaged: entry 1");
    }

    @Test
    void anAppendThatFindsTheDiskFullStopsTheReplica() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 4)) {
            TailLogStorage log = open(disk.folder());

            assertThat(log.appendEntry(entry(1, 1, 5 << 20))).isFalse();

            log.shutdown();
            assertThat(failures).singleElement().asString().startsWith("its log cannot be written: ");
            assertThat(log.durableIndex()).isZero();
        }
    }

    /** JRaft closes its log without waiting for the writer thread. */
    @Test
    void anAppendAfterCloseIsNotADiskFailure() {
        TailLogStorage log = open(directory);
        log.shutdown();

        assertThat(log.appendEntry(entry(1, 1, 100))).isFalse();

        assertThat(failures).isEmpty();
    }

    /** As when the replica has a snapshot whose last entry differs from the one in its log. */
    @Test
    void aReplicaWhoseLogWasResetStartsFromItsSnapshot() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.leader().snapshot(saved::complete);
            assertThat(TestClient.get(saved)).isTrue();
            Path group = cluster.groupDirectoryOf("a");
            // From then on it is refused without its log.
            Await.until("it knows that it has started", () -> hasStarted(group));
            cluster.stop("a");
            // Raft resets a log only to a snapshot that covers all acknowledged entries. Here the leader may have
            // committed entries of its own after the snapshot, so the recorded commit index is set back to it.
            long incarnation = folderOf(group).incarnation();
            Files.delete(group.resolve("floor"));
            ReplicaFolder folder = folderOf(group);
            folder.persistCommitIndex(folder.newestSnapshot(), incarnation);
            TailLogStorage log = open(group);

            assertThat(log.reset(folder.newestSnapshot() + 1)).isTrue();
            log.shutdown();

            cluster.startAll();
            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    private static ReplicaFolder folderOf(Path group) throws IOException, StoreException {
        return ReplicaFolder.open(group, StoreCluster.CLUSTER, "a", StoreCluster.GROUP, List.of("a"));
    }

    private static boolean hasStarted(Path group) {
        try {
            return new IdentityFile(group, "replica").read().containsKey("started");
        } catch (StoreException replacedJustNow) {
            return false;
        }
    }

    private TailLogStorage open(Path directory) {
        return opened(new TailLogStorage(
                directory.resolve("log"),
                new StorageCallbacks() {
                    @Override
                    public void logFailed(String reason) {
                        failures.add(reason);
                    }
                },
                NodeClock.ofSystem()));
    }

    private static TailLogStorage opened(TailLogStorage log) {
        LogStorageOptions opening = new LogStorageOptions();
        opening.setGroupId("g");
        opening.setConfigurationManager(new ConfigurationManager());
        opening.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        assertThat(log.init(opening)).isTrue();
        return log;
    }

    private static LogEntry entry(long index, long term, int bytes) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        byte[] content = new byte[bytes];
        new Random(31 * index + term).nextBytes(content);
        entry.setData(ByteBuffer.wrap(content));
        return entry;
    }

    /** The parts of an entry that must round-trip. */
    private static String text(@Nullable LogEntry entry) {
        if (entry == null) {
            return "none";
        }
        ByteBuffer data = entry.getData() == null ? LogEntry.EMPTY_DATA : entry.getData();
        byte[] content = new byte[data.remaining()];
        data.duplicate().get(content);
        return entry.getType() + " " + entry.getId().getIndex() + " of term "
                + entry.getId().getTerm() + ", " + content.length + " bytes " + Arrays.hashCode(content);
    }

    /** A log and the list that it must equal. */
    private final class Pair implements AutoCloseable {
        // Held exclusively while the log is closed and reopened.
        final ReadWriteLock opening = new ReentrantReadWriteLock();
        private final Path directory;
        private final Random random;
        private final List<String> model = new ArrayList<>();
        private long first = 1;
        private long term = 1;
        private volatile TailLogStorage log;

        Pair(Path directory, Random random) {
            this.directory = directory;
            this.random = random;
            this.log = open(directory);
        }

        TailLogStorage log() {
            return log;
        }

        private long last() {
            return first + model.size() - 1;
        }

        /** Performs one operation that Raft might; a truncated suffix is replaced in a later term. */
        void step() {
            int choice = random.nextInt(200);
            if (model.isEmpty() || choice < 150) {
                append();
            } else if (choice < 185) {
                long kept = Math.max(first, last() - random.nextInt(random.nextInt(10) == 0 ? 200 : 5));
                assertThat(log.truncateSuffix(kept)).isTrue();
                model.subList((int) (kept - first + 1), model.size()).clear();
                term++;
            } else if (choice < 196) {
                long kept = first + random.nextInt(model.size());
                assertThat(log.truncatePrefix(kept)).isTrue();
                model.subList(0, (int) (kept - first)).clear();
                first = kept;
            } else if (choice < 198) {
                reset();
            } else {
                reopen();
            }
        }

        private void append() {
            List<LogEntry> entries = new ArrayList<>();
            int count = 1 + random.nextInt(6);
            for (int i = 0; i < count; i++) {
                int bytes = random.nextInt(30) == 0 ? random.nextInt(1_200_000) : random.nextInt(300);
                LogEntry entry = entry(last() + 1, term, bytes);
                entries.add(entry);
                model.add(text(entry));
            }
            if (count == 1) {
                assertThat(log.appendEntry(entries.getFirst())).isTrue();
            } else {
                assertThat(log.appendEntries(entries)).isEqualTo(count);
            }
            assertThat(log.durableIndex()).isEqualTo(last());
        }

        /** As after a snapshot: the next entry has this index. */
        private void reset() {
            first += random.nextInt(model.size() + 10);
            assertThat(log.reset(first)).isTrue();
            model.clear();
            term++;
        }

        private void reopen() {
            opening.writeLock().lock();
            try {
                log.shutdown();
                log = open(directory);
                assertThat(log.durableIndex()).isZero();
            } finally {
                opening.writeLock().unlock();
            }
        }

        void assertEqual() {
            // Checked first, because any other read replaces the cached last read.
            assertEqual(last() + 1);
            assertThat(log.getFirstLogIndex()).isEqualTo(first);
            assertThat(log.getLastLogIndex()).isEqualTo(model.isEmpty() ? 0 : last());
            assertThat(log.durableIndex()).isLessThanOrEqualTo(last());
            assertEqual(first);
            for (long index = Math.max(first, last() - 3); index <= last() + 2; index++) {
                assertEqual(index);
            }
            for (int i = 0; i < 5; i++) {
                assertEqual(first + random.nextInt(model.size() + 1));
            }
        }

        private void assertEqual(long index) {
            String expected = index <= last() ? model.get((int) (index - first)) : "none";
            assertThat(text(log.getEntry(index))).as("entry " + index).isEqualTo(expected);
        }

        @Override
        public void close() {
            log.shutdown();
            assertThat(failures).isEmpty();
        }
    }

    /** Reads continuously, as JRaft's other threads do. An entry read just before a truncation must not stay cached. */
    private static final class Reader implements AutoCloseable {
        private final Pair pair;
        private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        private volatile boolean isOver;
        private final Thread thread;

        Reader(Pair pair) {
            this.pair = pair;
            this.thread = Thread.ofPlatform().name("reader").start(this::run);
        }

        boolean hasFailed() {
            return failure.get() != null;
        }

        private void run() {
            long index = 1;
            int reads = 0;
            while (!isOver) {
                pair.opening.readLock().lock();
                try {
                    TailLogStorage log = pair.log();
                    var _ = log.getEntry(index);
                    var _ = log.getTerm(index);
                    // Mostly the entries that are truncated next.
                    index = Math.max(1, log.getLastLogIndex() - (reads % 50 == 0 ? 70 : reads % 4));
                    reads++;
                } catch (RuntimeException | Error broken) {
                    failure.set(broken);
                    return;
                } finally {
                    pair.opening.readLock().unlock();
                }
            }
        }

        @Override
        public void close() {
            isOver = true;
            try {
                thread.join();
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
            assertThat(failure.get()).isNull();
        }
    }
}
