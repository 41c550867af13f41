// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TerminalTest {
    @Test
    void controlAndInvisibleCharactersAreEscaped() {
        String hostile = "a" + (char) 0x1b + "[2J\r\n" + (char) 0x202e + (char) 0x9b + " é";

        assertThat(Terminal.printable(hostile)).isEqualTo("a\\u001b[2J\\u000d\\u000a\\u202e\\u009b é");
    }

    @Test
    void aShellReadsAnAssignmentAsText() {
        String value = "it's $(echo run) `echo run` \"$HOME\"; [::1] \\";

        Program.Result result = new Program(Path.of("/bin/sh"))
                .run(Map.of(), Terminal.assignment("VALUE", value) + "\nprintf %s \"$VALUE\"");

        assertThat(result).isEqualTo(new Program.Result(0, value));
        assertThat(Terminal.assignment("URL", "redis://a:b_-@c:1")).isEqualTo("URL=redis://a:b_-@c:1");
    }
}
