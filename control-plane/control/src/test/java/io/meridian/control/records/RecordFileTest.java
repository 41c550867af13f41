// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.database.RecordTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFileTest {
    private static final Timeline TIMELINE = new Timeline(7, 3);

    /** Three frames: record a, record b, and the deletion of a. */
    private static final String GOLDEN = "4d524331" + "00000011cbf0c0f90000000000000007030101016101010131"
            + "0000001129f58da90000000000000007030201016202010132" + "0000000f773deba8000000000000000703030101610300";

    @TempDir
    private Path folder;

    private final RecordCache copy = new RecordCache();

    private void write(RecordFile file, long revision, String key, @Nullable String value) {
        RecordTable.Entry entry =
                new RecordTable.Entry(Bytes.of(key), revision, value == null ? null : Bytes.of(value));
        RecordCache.Update update = new RecordCache.Update(TIMELINE, revision, false, List.of(entry));
        copy.apply(update);
        file.write(update, copy);
    }

    private String loaded() {
        RecordCache loaded = new RecordCache();
        new RecordFile(folder).read().ifPresent(loaded::apply);
        return loaded.revision() + ":"
                + loaded.withPrefix("").map(StoredRecord::key).collect(Collectors.joining());
    }

    private byte[] writeThreeChanges() throws IOException {
        try (RecordFile file = new RecordFile(folder)) {
            write(file, 1, "a", "1");
            write(file, 2, "b", "2");
            write(file, 3, "a", null);
        }
        return Files.readAllBytes(folder.resolve(RecordFile.NAME));
    }

    @Test
    void theFormatDoesNotChange() throws IOException {
        assertThat(HexFormat.of().formatHex(writeThreeChanges())).isEqualTo(GOLDEN);
        assertThat(loaded()).isEqualTo("3:b");
    }

    @Test
    void aTruncatedOrDamagedFileYieldsAnEarlierState() throws IOException {
        byte[] whole = writeThreeChanges();
        for (int at = 0; at < whole.length; at++) {
            Files.write(folder.resolve(RecordFile.NAME), Arrays.copyOf(whole, at));
            assertThat(loaded()).isIn("0:", "1:a", "2:ab");
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) 0x81;
            Files.write(folder.resolve(RecordFile.NAME), damaged);
            assertThat(loaded()).isIn("0:", "1:a", "2:ab");
        }
    }

    @Test
    void theFileDoesNotGrowWithChanges() throws IOException {
        try (RecordFile file = new RecordFile(folder)) {
            for (int revision = 1; revision <= 300; revision++) {
                write(file, revision, "a", "x".repeat(10_000));
            }
        }
        assertThat(Files.size(folder.resolve(RecordFile.NAME))).isLessThan(1_200_000);
        assertThat(loaded()).isEqualTo("300:a");
    }

    @Test
    void aFailedWriteIsMadeUpFor() throws IOException {
        Path obstacle = Files.createDirectories(folder.resolve(RecordFile.NAME + ".new/obstacle"));
        try (RecordFile file = new RecordFile(folder)) {
            write(file, 1, "a", "1");
            write(file, 2, "b", "2");
            assertThat(file.needsSync()).isTrue();
            Files.delete(obstacle);
            Files.delete(folder.resolve(RecordFile.NAME + ".new"));

            file.sync(copy);
        }
        assertThat(loaded()).isEqualTo("2:ab");
    }
}
