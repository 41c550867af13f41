// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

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

/** Runs the benchmark against the distribution, at sizes that say nothing about its targets. */
@Tag("long")
class TenantsCommandTest {
    @Test
    void everyPartReportsItsRows(@TempDir Path folder) {
        Path page = folder.resolve("page.md");
        CommandLine line = new CommandLine(new TenantsCommand(new TableRun(SourceTree.ROOT, folder.resolve("nodes"))));
        line.setOut(new PrintWriter(new StringWriter()));
        String options =
                "--force --databases 12 --seconds 1 --rounds 1 --wake-mib 1 --heap-mib 128 --heaps 0.1 --markdown";

        int status = line.execute(Stream.concat(Stream.of(options.split(" ")), Stream.of(page.toString()))
                .toArray(String[]::new));

        assertThat(page)
                .content()
                .doesNotContain("**Failed**")
                .containsSubsequence(
                        "<!-- tenants: begin -->",
                        "| create, p50 | 12 |",
                        "| idle CPU | 12 |",
                        "| wake 1 MiB, JSON, first after a start | 12 |",
                        "| overcommit: data verified | 12 | 12.8 MiB | 128 MiB (heap) | 0.10 × | ≥ 5 × | **missed**",
                        "| read p99 beside `KEYS` | 12 |");
        assertThat(status).isEqualTo(1);
    }
}
