// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import static io.meridian.store.segment.TestOwner.DATABASE;
import static io.meridian.store.segment.TestSegment.ALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A folder of segments on the real file system. {@code -Dseed=123} repeats a run. */
@Tag("scaled")
final class SegmentFolderTest {
    private static final String GROUP = "here/0";

    private final long seed = Suite.firstSeed();
    private final Random random = new Random(seed);
    private final AtomicLong nanos = new AtomicLong();
    private final NodeSegments node =
            new NodeSegments(new NodeClock(nanos::get, InstantSource.system()), Runnable::run);
    private final TestOwner owner = new TestOwner();
    private final TestSegment truth = new TestSegment(1);
    private Path directory;
    private SegmentFolder folder;

    @BeforeEach
    void open(@TempDir Path replica) throws IOException {
        directory = replica.resolve("topics");
        start();
    }

    @AfterEach
    void close() {
        node.close(GROUP, folder);
    }

    private void start() throws IOException {
        folder = node.newFolder(directory, owner);
        node.open(GROUP, folder);
    }

    private void restart() throws IOException {
        close();
        start();
    }

    /** Adds batches to the state, but not to the file. */
    private List<SegmentAppend> commit(int batches, int valueBytes) {
        List<SegmentAppend> appends = Stream.generate(() -> truth.append(random, valueBytes))
                .limit(batches)
                .toList();
        owner.named.put(1L, truth.segment);
        return appends;
    }

    private void apply(int batches, int valueBytes) throws IOException {
        folder.writer().write(commit(batches, valueBytes));
    }

    private Bytes readFrom(long offset) throws IOException {
        return node.read(truth.location(), from(offset));
    }

    private static Range from(long offset) {
        return new Range(offset, Long.MAX_VALUE, Integer.MAX_VALUE, true);
    }

    private Path file() {
        return directory.resolve(truth.fileName());
    }

    private void flipBit(long position) throws IOException {
        byte[] bytes = Files.readAllBytes(file());
        bytes[(int) position] ^= 1;
        Files.write(file(), bytes);
    }

    private long missingBytes() throws IOException {
        return folder.missing().orElseThrow().stream()
                .mapToLong(MissingSegment::bytes)
                .sum();
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos.addAndGet(FolderMaintenance.ROUND_NANOS);
            node.tick();
        }
    }

    @Test
    void readsAreExactWithAFullAnEmptyAndAThinnedIndex() throws IOException {
        for (int i = 0; i < 60; i++) {
            apply(1 + random.nextInt(4), i % 20 == 0 ? 300_000 : random.nextInt(9_000));
        }
        checkRandomReads();
        folder.sync();
        restart();
        checkRandomReads();
        folder.files().forEach(SegmentFile::thinIndex);
        checkRandomReads();
        assertThat(folder.stats()).isEqualTo(new SegmentStats(1, truth.segment.length(), 0, 0, 0));
    }

    private void checkRandomReads() throws IOException {
        for (int i = 0; i < 40; i++) {
            long from = random.nextLong(truth.segment.endOffset() + 2);
            Range range = new Range(from, from + random.nextInt(50), random.nextInt(90_000), random.nextBoolean());
            assertThat(node.read(truth.location(), range)).as("seed " + seed).isEqualTo(truth.expected(range));
            long millis = random.nextLong(truth.segment.maxTimestamp() + 5);
            assertThat(node.findByTime(truth.location(), from, millis))
                    .as("seed " + seed)
                    .isEqualTo(truth.expectedByTime(from, millis));
            long position = random.nextLong(truth.segment.length());
            Bytes raw = folder.readBytes(DATABASE, 1, position, 5_000);
            assertThat(raw.length()).isBetween(1, 5_000);
            assertThat(raw).as("seed " + seed).isEqualTo(truth.bytes(position, raw.length()));
        }
    }

    @Test
    void aReadEndsAtTheLengthThatItsCallerHasSeen() throws IOException {
        apply(2, 100);
        var seen = truth.location();
        Bytes expected = truth.expected(ALL);
        apply(2, 100);

        assertThat(node.read(seen, ALL)).isEqualTo(expected);
    }

    @Test
    void aReaderThatHasSeenTheStateWaitsForTheBytes() throws Exception {
        folder.writer().beginEntry();
        List<SegmentAppend> appends = commit(1, 100);
        FutureTask<Bytes> read = new FutureTask<>(() -> readFrom(0));
        Thread reader = Thread.ofPlatform().start(read);
        Await.until("the reader waits", () -> reader.getState() == Thread.State.TIMED_WAITING);

        folder.writer().write(appends);
        folder.writer().endEntry();

        assertThat(read.get()).isEqualTo(truth.expected(ALL));
    }

    @Test
    void anInterruptedReadDisturbsNobodyElse() throws IOException {
        apply(1, 100);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> readFrom(0)).isInstanceOf(ClosedByInterruptException.class);
        assertThat(Thread.interrupted()).isTrue();

        apply(1, 100);

        assertThat(readFrom(0)).isEqualTo(truth.expected(ALL));
    }

    @Test
    void aMissingPrefixSurvivesARestartWhileTheTailIsServedAndGrows() throws IOException {
        commit(5, 100);
        long prefix = truth.segment.length();
        apply(2, 100);
        folder.sync();
        restart();
        apply(1, 100);

        assertThat(missingBytes()).isEqualTo(prefix);
        assertThat(readFrom(10)).isEqualTo(truth.expected(from(10)));
        assertThatThrownBy(() -> readFrom(9)).isInstanceOf(MissingSegmentException.class);
        assertThatThrownBy(() -> folder.repair(DATABASE, truth.segment, (_, bytes) -> Bytes.of(new byte[bytes])))
                .hasMessageContaining("damaged");
        assertThat(missingBytes()).isEqualTo(prefix);

        folder.repair(DATABASE, truth.segment, truth::bytes);
        assertThat(missingBytes()).isZero();
        assertThat(readFrom(0)).isEqualTo(truth.expected(ALL));
    }

    @Test
    void damagedRecordsCostOneBatchAndTheFileStays() throws IOException {
        apply(3, 100);
        folder.sync();
        SegmentAppend second = truth.appends.get(1);
        flipBit(second.before().length() + 80);

        assertThat(readFrom(0)).isEqualTo(truth.bytes(0, (int) second.before().length()));
        assertThatThrownBy(() -> readFrom(2)).isInstanceOf(MissingSegmentException.class);
        assertThat(readFrom(4)).isEqualTo(truth.expected(from(4)));
        passSeconds(10);
        restart();

        assertThat(missingBytes()).isEqualTo(second.header().totalBytes());
        assertThat(file()).hasSize(truth.segment.length());
    }

    @Test
    void aDamagedOffsetIsNotServedAlthoughNoChecksumCoversIt() throws IOException {
        apply(3, 100);
        flipBit(truth.appends.get(1).before().length() + 7);

        assertThatThrownBy(() -> readFrom(2)).isInstanceOf(MissingSegmentException.class);
        assertThat(folder.stats().damagedRanges()).isOne();
    }

    /** Expects that exactly the batches from one up to but excluding another are missing, also after a restart. */
    private void assertLacksOnly(int from, int until) throws IOException {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < truth.appends.size(); i++) {
                Range one = new Range(2L * i, Long.MAX_VALUE, 1, true);
                if (i >= from && i < until) {
                    assertThatThrownBy(() -> node.read(truth.location(), one))
                            .isInstanceOf(MissingSegmentException.class);
                } else {
                    assertThat(node.read(truth.location(), one)).isEqualTo(truth.expected(one));
                }
            }
            restart();
        }
        folder.repair(DATABASE, truth.segment, truth::bytes);
        assertThat(readFrom(0)).isEqualTo(truth.expected(ALL));
    }

    /** The bytes are in the offset, the length, the leader epoch, the magic number and the producer id. */
    @ParameterizedTest(name = "byte {1} of batch {0}")
    @CsvSource({"3, 7", "3, 11", "3, 15", "3, 16", "3, 44", "0, 7", "1, 15", "5, 8", "6, 7", "6, 15"})
    void aDamagedHeaderCostsOnlyItsBatch(int batch, int position) throws IOException {
        apply(7, 100);
        folder.sync();
        restart();

        flipBit(truth.appends.get(batch).before().length() + position);

        assertLacksOnly(batch, batch + 1);
    }

    @Test
    void aZeroedSectorCostsOnlyTheBatchesInIt() throws IOException {
        apply(30, 1_000);
        folder.sync();
        restart();
        byte[] bytes = Files.readAllBytes(file());
        Arrays.fill(bytes, 8_192, 12_288, (byte) 0);
        Files.write(file(), bytes);

        int batchBytes = bytes.length / 30;
        assertLacksOnly(8_192 / batchBytes, 12_288 / batchBytes + 1);
    }

    @Test
    void theIntactBatchesOfAnotherSegmentAreNotServed() throws IOException {
        apply(7, 100);
        folder.sync();
        restart();
        TestSegment other = new TestSegment(2);
        IntStream.range(0, 3).forEach(_ -> other.append(random, 100));
        byte[] bytes = Files.readAllBytes(file());
        other.bytes(0, 400).copyTo(bytes, 0);
        Files.write(file(), bytes);

        assertLacksOnly(0, 3);
    }

    @Test
    void filesAreSyncedConcurrently() throws Exception {
        SegmentDisk real = new FileSystemDisk(directory, new OpenFiles(0));
        CountDownLatch together = new CountDownLatch(4);
        InvocationHandler waiting = (_, method, arguments) -> {
            if (method.getName().equals("sync")) {
                together.countDown();
                assertThat(together.await(10, TimeUnit.SECONDS)).isTrue();
            }
            return method.invoke(real, arguments);
        };
        SegmentDisk disk = (SegmentDisk)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {SegmentDisk.class}, waiting);
        SegmentFolder many =
                new SegmentFolder(disk, owner, new AtomicLong(), new NodeClock(nanos::get, InstantSource.system()));
        for (long id = 1; id <= 20; id++) {
            many.writer().write(List.of(new TestSegment(id).append(random, 10)));
        }

        many.sync();

        assertThat(ExtentList.read(real)).hasSize(20);
        many.close();
    }

    @Test
    void filesAreVerifiedAndAdoptedIfTheirListIsDamaged() throws IOException {
        apply(3, 100);
        folder.sync();
        close();
        Files.writeString(directory.resolve(ExtentList.NAME), "not a list of extents");
        start();
        assertThat(missingBytes()).isEqualTo(truth.segment.length());

        passSeconds(1);

        assertThat(missingBytes()).isZero();
    }

    @Test
    void aFailedWriteIsRetriedAndNeverSkipped() throws IOException {
        Files.createDirectories(file());
        List<SegmentAppend> appends = commit(2, 100);
        assertThatThrownBy(() -> folder.writer().write(appends)).hasMessageContaining("cannot be written");

        owner.beforeRetry = () -> file().toFile().delete();
        folder.writer().write(appends);

        assertThat(readFrom(0)).isEqualTo(truth.expected(ALL));
    }

    @Test
    void aVoterThatIsShortOfSpaceSkipsOnlyNewRecordsThatOthersHave() throws IOException {
        owner.hasSpareSpace = false;
        List<SegmentAppend> needed = commit(2, 100);
        folder.writer().write(needed);
        long length = truth.segment.length();
        owner.doOthersHaveEntry = true;
        List<SegmentAppend> skipped = commit(2, 100);
        folder.writer().write(skipped);
        assertThat(missingBytes()).isEqualTo(truth.segment.length() - length);

        restart();
        folder.writer().write(needed);
        folder.writer().write(skipped);

        assertThat(file()).hasSize(length);
        assertThat(missingBytes()).isEqualTo(truth.segment.length() - length);
    }

    @Test
    void anUnusedFileStaysUntilItsRemovalIsReplayedAndOnDiskAndNoHoldRemains() throws IOException {
        apply(1, 100);
        restart();
        owner.named.clear();
        owner.isCaughtUp = false;
        passSeconds(10);
        owner.isCaughtUp = true;
        owner.isOnDisk = false;
        passSeconds(10);
        owner.isOnDisk = true;
        try (var _ = folder.hold()) {
            passSeconds(10);
        }
        assertThat(file()).exists();

        passSeconds(1);

        assertThat(file()).doesNotExist();
        assertThatThrownBy(() -> readFrom(0)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aReplayDeletesTheFilesThatItHasWrittenAndNoLongerNeeds() throws IOException {
        owner.isCaughtUp = false;
        apply(1, 100);
        passSeconds(1);
        assertThat(file()).exists();

        owner.named.clear();
        passSeconds(1);

        assertThat(file()).doesNotExist();
    }

    @Test
    void appendsAndIdleTimeCauseNoComparisonWithTheState() throws IOException {
        apply(1, 100);
        passSeconds(2);
        int listings = owner.listings;

        apply(1, 100);
        passSeconds(100);

        assertThat(owner.listings).isEqualTo(listings);
    }
}
