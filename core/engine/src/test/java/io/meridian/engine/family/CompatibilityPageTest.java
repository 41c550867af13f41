// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CompatibilityPageTest {
    private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "..", "docs", "compatibility.md");

    @Test
    void pageIsUpToDate() throws IOException {
        String page = CompatibilityPage.render(notes());

        if (System.getProperty("docs.update") != null) {
            Files.writeString(PAGE, page);
        }

        assertThat(PAGE)
                .as("docs/compatibility.md is out of date: run this test with -Ddocs.update")
                .content()
                .isEqualTo(page);
    }

    @Test
    void everyNoteBelongsToACommand() throws IOException {
        assertThat(notes().keySet())
                .allSatisfy(name ->
                        assertThat(AllCommands.TABLE.named(name)).as(name).isPresent());
    }

    /** Reads compatibility-notes.txt. Each line has a command name, two or more spaces, and its differences. */
    private static Map<String, String> notes() throws IOException {
        try (var stream = CompatibilityPageTest.class.getResourceAsStream("/compatibility-notes.txt")) {
            // toMap throws if a command has two notes; the page could show only one.
            return new String(Objects.requireNonNull(stream).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.split(" {2,}", 2))
                    .collect(Collectors.toMap(note -> note[0], note -> note[1]));
        }
    }
}
