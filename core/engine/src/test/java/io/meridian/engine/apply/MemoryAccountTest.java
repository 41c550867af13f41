// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.value.HeapBytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares a group's memory account with the real heap of a JVM that has a node's object layout. */
@Tag("long")
class MemoryAccountTest {
    @Test
    void theAccountMatchesTheRealHeapUsage() throws IOException, InterruptedException {
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseG1GC",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:G1HeapRegionSize=" + HeapBytes.REGION,
                        "-cp",
                        System.getProperty("java.class.path"),
                        MemoryShapes.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        List<String> lines = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();

        assertThat(program.waitFor()).isZero();
        assertThat(lines).hasSizeGreaterThan(10);
        SoftAssertions.assertSoftly(all -> {
            for (String line : lines) {
                String[] words = line.split("\t", 3);
                // The JVM does not report the unused ends of regions, which are a quarter for arrays of 1 MiB.
                double reportedBytes = Long.parseLong(words[2]) / (words[0].endsWith("of 1 MiB") ? 0.75 : 1);
                // Tables shrink only when they are half empty. The accounting omits 8 bytes per list for its journal.
                int tolerance = words[0].matches(".*removed|lists of 5 elements") ? 15 : 10;
                // Replies depend on the accounting, so it still includes a header that a string in a slab lacks.
                int excess = words[0].matches("(tiny strings|strings that end).*") ? 35 : tolerance;
                all.assertThat(100 * Long.parseLong(words[1]) / reportedBytes)
                        .as(words[0])
                        .isBetween(100.0 - tolerance, 100.0 + excess);
            }
        });
    }
}
