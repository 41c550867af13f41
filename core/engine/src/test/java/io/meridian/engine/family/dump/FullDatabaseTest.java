// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.AllCommands;
import io.meridian.engine.testing.ValueShape;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.ValueType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a group can hold, one with the same memory can restore, import, and receive by a move or a snapshot. */
class FullDatabaseTest {
    /** With {@code -Dshapes=DOCUMENT.*}, only the shapes that match run. */
    private static final String SHAPES = System.getProperty("shapes", ".*");

    @TempDir
    private Path folder;

    static Stream<Arguments> databases() {
        return Arrays.stream(ValueShape.values())
                .filter(shape -> shape.name().matches(SHAPES))
                .flatMap(shape -> Stream.of(Arguments.of(shape, 1), Arguments.of(shape, 12)));
    }

    @Test
    void everyTypeHasAShape() {
        assertThat(Arrays.stream(ValueShape.values()).map(ValueShape::type))
                .containsAll(
                        AllCommands.VALUES.all().stream().map(ValueType::name).toList());
    }

    @ParameterizedTest(name = "{0}, {1} keys")
    @MethodSource("databases")
    void everyCopyFitsTheMemoryLimit(ValueShape shape, int keys) throws IOException {
        new FullDatabase(folder, 2 << 20).survivesEveryCopy(shape, keys);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}, {1} keys")
    @MethodSource("databases")
    void everyCopyFitsTheHeap(ValueShape shape, int keys) throws IOException, InterruptedException {
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        // Each of the longest string's copies needs a contiguous part of the heap.
                        shape == ValueShape.STRING ? "-Xmx256m" : "-Xmx128m",
                        "-XX:+UseG1GC",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:G1HeapRegionSize=" + HeapBytes.REGION,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FullDatabase.class.getName(),
                        folder.toString(),
                        shape.name(),
                        Integer.toString(keys))
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(program.waitFor()).as(output).isZero();
        } finally {
            program.destroyForcibly();
        }
    }
}
