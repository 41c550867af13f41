// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static io.meridian.store.log.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.meridian.store.files.SmallDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A log distinguishes disk corruption from a torn write, and works on real files. */
final class SegmentLogTest {
    private static final int LENGTH = 67;
    private static final int STORED = RecordHeader.BYTES + LENGTH;

    @TempDir
    Path directory;

    private final PowerLossDisk disk = new PowerLossDisk(new Random(1));

    private SegmentLog open() throws IOException {
        return SegmentLog.open(disk, 10 * STORED, Runnable::run, _ -> {});
    }

    /** Ten entries per segment, each appended separately. */
    private SegmentLog filled(int entries) throws IOException {
        SegmentLog log = open();
        for (int index = 1; index <= entries; index++) {
            log.append(List.of(record(index, 1, LENGTH)));
        }
        return log;
    }

    private List<String> segments() {
        return disk.names().stream()
                .filter(name -> name.endsWith(LogSegment.SUFFIX))
                .toList();
    }

    @Test
    void anAppendIsOneWriteHoweverManyEntriesItHas() throws IOException {
        SegmentLog log = filled(1);
        int before = disk.writes();

        log.append(List.of(record(2, 1, 5_000), record(3, 1, 0), record(4, 1, 9_000)));

        assertThat(disk.writes() - before).isEqualTo(1);
    }

    @Test
    void damageToAnyByteBeforeTheLastAppendIsRefused() throws IOException {
        filled(14).close();

        for (String name : segments()) {
            boolean isLast = name.equals(segments().getLast());
            byte[] bytes = disk.bytes(name);
            for (int at = 0; at < (isLast ? 3 : 10) * STORED; at++) {
                bytes[at] ^= 0x10;
                assertThatThrownBy(this::open)
                        .hasMessageStartingWith(
                                "log/" + name + " is damaged: entry " + ((isLast ? 11 : 1) + at / STORED));
                bytes[at] ^= 0x10;
            }
        }

        assertThat(open().lastIndex()).isEqualTo(14);
    }

    @Test
    void zerosInTheMiddleAreNotTheEnd() throws IOException {
        filled(9).close();

        Arrays.fill(disk.bytes(segments().getFirst()), 2 * STORED, 8 * STORED, (byte) 0);

        assertThatThrownBy(this::open).hasMessageContaining("is damaged: entry 3");
    }

    @Test
    void aTornLastAppendPermanentlyEndsTheLogAtItsFirstBrokenEntry() throws IOException {
        filled(2).append(List.of(record(3, 1, LENGTH), record(4, 1, LENGTH), record(5, 1, LENGTH)));
        disk.bytes(segments().getFirst())[4 * STORED - 1] ^= 1;

        SegmentLog log = open();
        assertThat(log.lastIndex()).isEqualTo(3);
        log.append(List.of(record(4, 2, LENGTH)));

        assertThat(Records.all(open())).hasSize(4).endsWith(record(4, 2, LENGTH));
    }

    @Test
    void anyDamageToTheLastAppendIsReportedUpToItsLastEntry() throws IOException {
        filled(2).append(List.of(record(3, 1, LENGTH), record(4, 1, LENGTH), record(5, 1, LENGTH)));
        assertThat(open().brokenUpTo()).isZero();
        byte[] bytes = disk.bytes(segments().getFirst());

        for (int at = 2 * STORED; at < 5 * STORED; at++) {
            bytes[at] ^= 0x10;
            boolean isInLastHeader = at >= 4 * STORED && at < 4 * STORED + RecordHeader.BYTES;
            assertThat(open().brokenUpTo()).as("byte %d", at).isEqualTo(isInLastHeader ? 8 : 5);
            bytes[at] ^= 0x10;
        }
    }

    @Test
    void aFileThatIsCutShortMayHaveHadAnyNumberOfEntries() throws IOException {
        try (SegmentLog log = SegmentLog.open(directory, _ -> {})) {
            log.append(List.of(record(1, 1, LENGTH)));
            log.append(List.of(record(2, 1, LENGTH)));
        }
        Path segment = SegmentLog.verify(directory).lastFile();

        for (int length : List.of(2 * STORED - 1, STORED + 1, STORED, 0)) {
            Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), length));
            try (SegmentLog log = SegmentLog.open(directory, _ -> {})) {
                assertThat(log.brokenUpTo()).isEqualTo(Long.MAX_VALUE);
            }
        }
    }

    /** A voter would otherwise withhold its vote after a plain kill. */
    @ParameterizedTest
    @ValueSource(ints = {100, 128 << 10, (128 << 10) - 3, 1 << 20, (1 << 20) + 10, 3 << 20})
    void aProcessThatIsKilledBetweenTwoWritesLeavesNoEntryInDoubt(int firstBytes) throws IOException {
        List<LogRecord> first = List.of(record(1, 1, firstBytes - RecordHeader.BYTES));
        List<LogRecord> second = List.of(record(2, 1, (1 << 20) - RecordHeader.BYTES), record(3, 1, 2 << 20));
        boolean isKilled = true;
        for (int steps = 0; isKilled; steps++) {
            PowerLossDisk killed = new PowerLossDisk(new Random() {
                @Override
                public boolean nextBoolean() {
                    return false; // A write that has begun is completed.
                }
            });
            SegmentLog log = SegmentLog.open(killed, 16 << 20, Runnable::run, _ -> {});
            killed.failAfter(steps);
            try {
                log.append(first);
                log.append(second);
                isKilled = false;
            } catch (PowerLossDisk.Interrupted _) {
                isKilled = true;
            }
            killed.restart();

            assertThat(SegmentLog.open(killed, 16 << 20, Runnable::run, _ -> {}).brokenUpTo())
                    .as("after %d steps", steps)
                    .isZero();
        }
    }

    /** It may also be the first sign of a failing disk. */
    @Test
    void aTornTailIsLoggedAndAnIntactOneIsNot() throws IOException {
        filled(3).close();
        Logger scan = (Logger) LoggerFactory.getLogger(SegmentScan.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        scan.addAppender(lines);
        scan.setLevel(Level.WARN);
        try {
            open().close();
            assertThat(lines.list).isEmpty();

            disk.bytes(segments().getFirst())[3 * STORED - 1] ^= 1;
            open().close();

            assertThat(lines.list).singleElement().asString().contains("entry 3, at byte " + 2 * STORED);
        } finally {
            scan.setLevel(null);
            scan.detachAppender(lines);
        }
    }

    /** Otherwise a client could store a value that keeps a replica from starting after a power loss. */
    @Test
    void aValueThatLooksLikeALaterAppendIsNotMistakenForOne() throws IOException {
        ByteBuffer forged = ByteBuffer.allocate(RecordHeader.BYTES);
        int offset = STORED + RecordHeader.BYTES;
        new RecordHeader(0, 3, 1, offset, 0, false).write(forged, 0, offset);
        filled(1).append(List.of(new LogRecord(2, 1, false, forged)));

        disk.bytes(segments().getFirst())[STORED] ^= 1;

        assertThat(open().lastIndex()).isEqualTo(1);
    }

    @Test
    void aSegmentThatHasBecomeShorterIsRefused() throws IOException {
        filled(14).close();
        String name = segments().getFirst();

        disk.replace(name, Arrays.copyOf(disk.bytes(name), 9 * STORED));

        assertThatThrownBy(this::open).hasMessageContaining("is damaged: entry 10");
    }

    /** Nothing in the log distinguishes this from appends that never happened; the persisted commit index must. */
    @Test
    void theLastSegmentEndsWhereItsFileDoes() throws IOException {
        filled(14).close();
        String name = segments().getLast();

        disk.replace(name, Arrays.copyOf(disk.bytes(name), STORED));

        assertThat(open().lastIndex()).isEqualTo(11);
    }

    @Test
    void damageToACompactedEntryIsHarmless() throws IOException {
        filled(14).compactBefore(8);

        disk.bytes(segments().getFirst())[7 * STORED - 1] ^= 1;

        assertThat(Records.all(open())).hasSize(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aLogThatLacksAnyOfItsFilesIsRefusedAndTheOthersStay(int lost) throws IOException {
        filled(25).close();
        assertThat(disk.names()).hasSize(4);
        String name = disk.names().get(lost);

        disk.delete(name);

        assertThatThrownBy(this::open).isInstanceOf(IOException.class).hasMessageContaining(name);
        assertThat(disk.names()).hasSize(3);
    }

    @Test
    void aDamagedManifestIsRefused() throws IOException {
        filled(1).close();

        disk.bytes(SegmentLog.MANIFEST)[19] ^= 2;

        assertThatThrownBy(this::open).hasMessageContaining("log/segments is damaged");
    }

    @Test
    void anEntryDamagedWhileTheLogIsOpenIsNotReturned() throws IOException {
        SegmentLog log = filled(3);

        disk.bytes(segments().getFirst())[2 * STORED - 1] ^= 1;

        assertThatThrownBy(() -> log.read(2)).hasMessageContaining("is damaged: entry 2");
        assertThat(log.read(3)).contains(record(3, 1, LENGTH));
    }

    @Test
    void entriesThatDoNotContinueTheLogAreRefused() throws IOException {
        SegmentLog log = filled(2);

        assertThatThrownBy(() -> log.append(List.of(record(3, 1, 1), record(5, 1, 1))))
                .hasMessage("entry 5 was appended instead of 4");

        assertThat(open().lastIndex()).isEqualTo(2);
    }

    @Test
    void segmentFilesAreDeletedWithTheirLastEntries() throws IOException {
        SegmentLog log = filled(35);

        log.compactBefore(20);
        assertThat(segments()).hasSize(3);
        log.truncateAfter(30);
        assertThat(segments()).hasSize(2);
        log.compactBefore(31);
        assertThat(segments()).isEmpty();
    }

    /** Existing logs must stay readable. */
    @Test
    void theBytesOfAHeaderAndOfAManifestArePinned() throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordHeader.BYTES);
        new RecordHeader(1, 2, 3, 4, 5, true).write(header, 6, 7);
        new Manifest(1, List.of(new Manifest.Listed(2, 3, 4))).write(disk);

        assertThat(HexFormat.of().formatHex(header.array()))
                .isEqualTo("3d22e5a1" + "00000001" + "0000000000000002" + "0000000000000003" + "00000004" + "00000005"
                        + "01");
        assertThat(HexFormat.of().formatHex(disk.bytes(SegmentLog.MANIFEST), 0, 44))
                .isEqualTo("cb8068e2" + "00000001" + "00000001" + "0000000000000001" + "0000000000000002"
                        + "0000000000000003" + "0000000000000004");
    }

    /** The append fails in its only write, or in the second of several, after which it cannot be complete. */
    @ParameterizedTest
    @CsvSource({"512, 256, 2", "4096, 1536, 0"})
    void aWriteThatFitsOnlyInPartDoesNotLookLikeAFileCutShort(int entryKib, int freeKib, long brokenUpTo)
            throws IOException {
        try (SmallDisk small = SmallDisk.mount(directory.resolve("small"), 8)) {
            try (SegmentLog log = SegmentLog.open(small.folder().resolve("log"), _ -> {})) {
                log.append(List.of(record(1, 1, 10)));
                small.fill((long) freeKib << 10);
                assertThatThrownBy(() -> log.append(List.of(record(2, 1, entryKib << 10))))
                        .hasMessageContaining("No space left");
            }

            try (SegmentLog log = SegmentLog.open(small.folder().resolve("log"), _ -> {})) {
                assertThat(Records.all(log)).containsExactly(record(1, 1, 10));
                assertThat(log.brokenUpTo()).isEqualTo(brokenUpTo);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void entriesOfAnySizeRoundTripThroughRealFiles(boolean isDirect) throws IOException {
        LogDisk folder = isDirect ? LogFolder.open(directory) : LogFolder.throughPageCache(directory);
        List<LogRecord> written = new ArrayList<>();
        try (SegmentLog log = SegmentLog.open(folder, 4 << 20, Runnable::run, _ -> {})) {
            for (int length : new int[] {0, 4_029, 1, 4_063, 4_064, 70_000, 3, 1 << 20, 5_000_000, 10, 40_000, 2}) {
                written.add(record(written.size() + 1, 1, length));
                log.append(List.of(written.getLast()));
                // A cached read must not hide later writes to the same block.
                assertThat(Records.all(log)).isEqualTo(written);
            }
        }

        try (SegmentLog log = SegmentLog.open(directory, _ -> {})) {
            assertThat(Records.all(log)).isEqualTo(written);
        }
    }

    /** A real power loss is impossible here, so the JVM is asked which files it synced. */
    @Test
    void realFilesAreSyncedWhereTheSimulatedOnesAre() throws IOException {
        Path folder = directory.resolve("log");
        Path recorded = directory.resolve("syncs.jfr");
        try (LogDisk real = LogFolder.open(folder);
                LogDisk.Output file = real.create("file");
                Recording recording = new Recording()) {
            var _ = recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            file.write(LogDisk.allocate(LogDisk.BLOCK_BYTES), 0);
            real.syncNames();
            real.sync("file");
            recording.stop();
            recording.dump(recorded);
        }

        assertThat(RecordingFile.readAllEvents(recorded))
                .extracting(event -> event.getString("path"))
                .filteredOn(path -> path != null && path.startsWith(folder.toString()))
                .containsExactlyInAnyOrder(folder + "/file", folder.toString(), folder + "/file");
    }

    /** JRaft keeps reading briefly after it has closed its log. */
    @Test
    void readsStillWorkAfterTheLogIsClosed() throws IOException {
        SegmentLog log = SegmentLog.open(directory, _ -> {});
        LogRecord entry = record(1, 1, 5_000);
        log.append(List.of(entry));

        IntStream.range(0, 4_000)
                .parallel()
                .forEach(turn -> assertThatCode(() -> {
                            if (turn == 100) {
                                log.close();
                            }
                            assertThat(log.read(1)).contains(entry);
                        })
                        .doesNotThrowAnyException());
    }

    /** As when clients have used up the process's file descriptors. */
    @Test
    void aReadOpensNoFile() throws IOException {
        Path folder = directory.resolve("log");
        try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
            log.append(List.of(record(1, 1, LENGTH)));

            Files.move(folder, directory.resolve("elsewhere"));

            assertThat(log.read(1)).contains(record(1, 1, LENGTH));
        }
    }

    @Test
    void aLogOnAFullDiskOpensWithAllItsEntriesAndResumesWhenThereIsSpace() throws IOException {
        try (SmallDisk small = SmallDisk.mount(directory.resolve("disk"), 32)) {
            Path folder = small.folder().resolve("log");
            small.fill(2 * SmallDisk.MIB);
            List<LogRecord> taken = new ArrayList<>();
            try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
                assertThatThrownBy(() -> {
                            while (true) {
                                LogRecord next = record(taken.size() + 1, 1, 50_000);
                                log.append(List.of(next));
                                taken.add(next);
                            }
                        })
                        .isInstanceOf(IOException.class);
            }

            try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
                assertThat(Records.all(log)).hasSizeGreaterThan(10).isEqualTo(taken);
                small.free();
                log.append(List.of(record(taken.size() + 1, 2, 50_000)));
            }
        }
    }
}
