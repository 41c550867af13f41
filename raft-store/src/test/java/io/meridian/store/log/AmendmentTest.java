// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AmendmentTest {
    @TempDir
    Path folder;

    private static LogRecord entry(long index, String content) {
        return new LogRecord(index, 1, false, UTF_8.encode(content));
    }

    private static String read(SegmentLog log, long index) throws IOException {
        return UTF_8.decode(log.read(index).orElseThrow().content().duplicate()).toString();
    }

    @Test
    void anAmendmentOutlastsRestartsAndNewSegmentsButNotItsEntry() throws IOException {
        try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
            log.append(List.of(entry(1, "first"), entry(2, "second")));
            log.amend(2, UTF_8.encode("Second, once"));
            log.amend(2, UTF_8.encode("SEcond, once, twice"));
            log.append(List.of(entry(3, "third")));
        }
        try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
            log.append(List.of(entry(4, "fourth")));
            log.compactBefore(2);
        }
        try (SegmentLog log = SegmentLog.open(folder, _ -> {})) {
            assertThat(read(log, 2)).isEqualTo("SEcond, once, twice");
            assertThat(read(log, 3)).isEqualTo("third");

            log.truncateAfter(1);
            log.append(List.of(entry(2, "another")));

            assertThat(read(log, 2)).isEqualTo("another");
        }
    }
}
