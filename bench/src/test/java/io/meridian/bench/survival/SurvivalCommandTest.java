// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.table.TableRun;
import io.meridian.testkit.SourceTree;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the benchmark against the distribution, too briefly to say anything about speed. */
@Tag("long")
class SurvivalCommandTest {
    @Test
    void everyRowIsReportedAndNoWriteIsLost(@TempDir Path folder) {
        StringWriter table = new StringWriter();
        CommandLine line =
                new CommandLine(new SurvivalCommand(new TableRun(SourceTree.ROOT, folder.resolve("servers"))));
        line.setOut(new PrintWriter(table));
        String options = "--force --rounds 1 --seconds 1 --warm-up 0 --server-java-opts=-XX:TieredStopAtLevel=1";

        int status = line.execute(options.split(" "));

        assertThat(table.toString())
                .doesNotContain("**Failed**")
                .containsSubsequence(Stream.of(Figure.values())
                        .map(figure -> "| " + figure.title() + " |")
                        .toList())
                .contains(Figure.KILL_LOST.title() + " | 0 |", Figure.CUT_LOST.title() + " | 0 |");
        assertThat(status).isIn(0, 1);
    }
}
