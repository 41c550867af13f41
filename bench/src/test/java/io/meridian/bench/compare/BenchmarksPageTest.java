// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.docs.MarkedSection;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps the pages about the benchmarks consistent with the commands and with each other. */
class BenchmarksPageTest {
    private static final Path ROOT = SourceTree.ROOT;

    @Test
    void theReadmeDescribesEveryRow() throws IOException {
        String page = Files.readString(ROOT.resolve("bench/README.md"));

        for (Row row : Row.values()) {
            assertThat(page).containsPattern("\\| [^|]*`" + row.optionName() + "`[^|]* \\| ");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "docs/benchmarks.md,       measured",
        "bench/results/compare.md, measured",
        "README.md,                nodes",
        "docs/benchmarks.md,       nodes",
        "bench/results/nodes.md,   measured",
        "bench/results/scale.md,   measured",
        "bench/results/huge.md,    huge",
        "bench/results/tenants.md, tenants",
        "bench/results/queue.md,   queue",
        "bench/results/topics.md,  topics",
        "bench/results/edge.md,    edge",
        "bench/results/survival.md, survival",
        "bench/results/vectors.md, vectors",
    })
    void aFileThatACommandRewritesHasItsMarkers(String file, String name) throws IOException {
        assertThat(Files.readString(ROOT.resolve(file)))
                .containsOnlyOnce("<!-- " + name + ": begin -->")
                .containsOnlyOnce("<!-- " + name + ": end -->")
                .containsSubsequence("<!-- " + name + ": begin -->", "<!-- " + name + ": end -->");
    }

    @Test
    void theSummaryAndTheRawTablesComeFromOneRun() throws IOException {
        assertThat(heading("docs/benchmarks.md", MarkedSection.BEGIN))
                .contains("Measured on")
                .isEqualTo(heading("bench/results/compare.md", MarkedSection.BEGIN));
        assertThat(heading("docs/benchmarks.md", "<!-- nodes: begin -->"))
                .isEqualTo(heading("bench/results/nodes.md", MarkedSection.BEGIN));
    }

    private static String heading(String file, String marker) throws IOException {
        String page = Files.readString(ROOT.resolve(file));
        return page.substring(page.indexOf(marker) + marker.length())
                .strip()
                .lines()
                .findFirst()
                .orElseThrow();
    }
}
