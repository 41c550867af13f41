// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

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

/** Runs the benchmark against the distribution and Kafka, at sizes that say nothing about speed. */
@Tag("long")
class TopicsCommandTest {
    @Test
    void everyPartButTheLargeTopicReportsItsRows(@TempDir Path folder) {
        Program.requireFetched("kafka", "kafka-4/libs");
        Path page = folder.resolve("page.md");
        CommandLine line = new CommandLine(new TopicsCommand(new TableRun(SourceTree.ROOT, folder.resolve("servers"))));
        line.setOut(new PrintWriter(new StringWriter()));
        String options =
                "--force --only throughput,latency,redis,partitions --records 5000 --rounds 1 --warm-up 0 --markdown";

        int status = line.execute(Stream.concat(Stream.of(options.split(" ")), Stream.of(page.toString()))
                .toArray(String[]::new));

        assertThat(page)
                .content()
                .doesNotContain("**Failed**")
                .contains("<!-- topics: begin -->")
                .containsSubsequence(Stream.of(Figure.values())
                        .filter(figure -> figure != Figure.LARGE_HEAP && figure != Figure.LARGE_GROWTH)
                        .map(figure -> "| " + figure.title() + " |")
                        .toList())
                .containsPattern("\\| produce( \\| [0-9,.]+ /s){3}( \\| [0-9.]+ ×){2} \\|");
        assertThat(status).isIn(0, 1);
    }
}
