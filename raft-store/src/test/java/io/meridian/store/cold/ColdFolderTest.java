// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ColdRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ColdFolderTest {
    /** One block of "123456789", whose CRC-32C is the standard's check value. Snapshots link such files. */
    private static final byte[] STORED = HexFormat.of().parseHex("00000009e3069283313233343536373839");

    @Test
    void theStoredFormatIsUnchanged(@TempDir Path directory) throws IOException {
        ColdFolder folder = new ColdFolder(directory, () -> 0xab);
        Path file = directory.resolve("cold-00000000000000ab");

        List<ColdRecord> records = folder.append(List.of(Bytes.of("123456789")));

        assertThat(file).hasBinaryContent(STORED);
        assertThat(records).containsExactly(new ColdRecord(0xab, 8, 9, 0xe3069283));
        assertThat(ColdFile.problemWith(file, STORED.length)).isEmpty();
        assertThat(folder.read(records.getFirst())).isEqualTo(Bytes.of("123456789"));
    }
}
