// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.table.TableRun;
import io.meridian.testkit.Program;
import io.meridian.testkit.SourceTree;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the benchmark against the distribution, at sizes that say nothing about speed. */
@Tag("long")
class EdgeCommandTest {
    @Test
    void everyPartReportsItsRows(@TempDir Path folder) {
        Program.require("wrk", "apt install wrk");
        StringWriter table = new StringWriter();
        CommandLine line = new CommandLine(new EdgeCommand(new TableRun(SourceTree.ROOT, folder.resolve("servers"))));
        line.setOut(new PrintWriter(table));
        String options = "--force --keys 200 --cache 8 --rounds 1 --seconds 1 --warm-up 0 --writes 20 --zipf-seconds 2";

        int status = line.execute(options.split(" "));

        assertThat(table.toString())
                .doesNotContain("**Failed**")
                .containsSubsequence(Stream.of(Figure.values())
                        .map(figure -> "| " + figure.title() + " |")
                        .toList());
        assertThat(status).isIn(0, 1);
    }
}
