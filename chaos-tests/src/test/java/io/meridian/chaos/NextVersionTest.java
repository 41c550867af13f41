// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NextVersionTest {
    /** Otherwise both builds would be identical, and no upgrade would be tested. */
    @Test
    void nextVersionUsesItsOwnCommandTable(@TempDir Path folder) throws IOException {
        List<Path> sources = NextVersion.sources(folder);

        assertThat(sources).hasSizeGreaterThan(1);
        for (Path source : sources.subList(1, sources.size())) {
            assertThat(Files.readString(source)).contains(".NextVersion.TABLE");
        }
    }
}
