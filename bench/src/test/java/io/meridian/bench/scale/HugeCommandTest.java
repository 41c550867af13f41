// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.docs.MarkedSection;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class HugeCommandTest {
    @Test
    void rejectsTooFewElements() {
        CommandLine line = new CommandLine(new HugeCommand());
        line.setErr(new PrintWriter(new StringWriter()));

        assertThat(line.execute("--elements", "9999")).isEqualTo(CommandLine.ExitCode.USAGE);
    }

    @Test
    void theHugeAndScaleTablesShareAPage(@TempDir Path folder) throws IOException {
        Path page = folder.resolve("scale.md");
        Files.writeString(
                page,
                MarkedSection.BEGIN + "\nscale\n" + MarkedSection.END + "\n<!-- huge: begin --><!-- huge: end -->\n");

        MarkedSection.write(page, "huge", "one");
        MarkedSection.write(page, "two");

        assertThat(page).content().contains("<!-- huge: begin -->\n\none\n\n<!-- huge: end -->", "two");
    }

    @Test
    void rejectsAnUnknownCommand() {
        StringWriter errors = new StringWriter();
        CommandLine line = new CommandLine(new HugeCommand());
        line.setErr(new PrintWriter(errors, true));

        assertThat(line.execute("--only", "keys,nope")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(errors.toString()).contains("unknown command NOPE; the commands are PING, KEYS, SCAN");
    }
}
