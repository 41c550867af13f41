// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.command.Flag;
import io.meridian.testkit.ReferencePage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CompatibilityPageTest {
    @Test
    void pageIsUpToDate() throws IOException {
        ReferencePage.check("commands.md", CompatibilityPage.render(notes()));
    }

    @Test
    void everyNoteBelongsToAListedCommand() throws IOException {
        assertThat(notes().keySet())
                .allSatisfy(name -> assertThat(AllCommands.TABLE.named(name))
                        .as(name)
                        .hasValueSatisfying(command -> assertThat(command.spec().has(Flag.FROM_NODES))
                                .as(name)
                                .isFalse()));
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
