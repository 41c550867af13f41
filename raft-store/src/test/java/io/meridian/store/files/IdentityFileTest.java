// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read returns exactly what was written, or fails. */
final class IdentityFileTest {
    @TempDir
    Path directory;

    @Test
    void valuesRoundTripWhateverTheirNames() throws Exception {
        Map<String, String> values = Map.of("format", "a", "crc32c", "b=c", "empty", "");
        IdentityFile file = new IdentityFile(directory, "file");

        file.write(values);

        assertThat(file.read()).isEqualTo(values);
    }

    @Test
    void aDamagedOrForeignFileIsRefused() throws Exception {
        IdentityFile file = new IdentityFile(directory, "file");
        file.write(Map.of("index", "1234"));
        String complete = Files.readString(directory.resolve("file"));

        assertRefused(complete.replace("1234", "1235"), "damaged");
        assertRefused(complete.replace("crc32c", "crc32d"), "damaged");
        assertRefused(complete.substring(0, complete.length() - 1), "damaged");
        assertRefused(complete + "index=1\n", "damaged");
        assertRefused("", "does not state its format");
        assertRefused(complete.replace("format=2", "format=3"), "damaged");
        assertRefused("format=1\nindex=1234\n", "format 1, this version knows 2");
    }

    @Test
    void eitherCopyRestoresTheOtherAndTheFirstIsTheNewer() throws Exception {
        IdentityFile file = IdentityFile.withSpare(directory, "file");
        file.write(Map.of("index", "1"));
        // As after a crash between the two writes.
        new IdentityFile(directory, "file").write(Map.of("index", "2"));
        file.repair();

        for (String name : new String[] {"file", "file.spare", "file"}) {
            Files.write(directory.resolve(name), new byte[] {-1});
            assertThat(file.read()).isEqualTo(Map.of("index", "2"));
            file.repair();
        }
        assertThat(directory.resolve("file")).hasSameBinaryContentAs(directory.resolve("file.spare"));
    }

    private void assertRefused(String content, String reason) throws Exception {
        Files.writeString(directory.resolve("file"), content);

        assertThatThrownBy(() -> new IdentityFile(directory, "file").read())
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(reason);
    }
}
