// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Code that must answer any bytes with a result or a clear error. Each target has a {@link Corpus} of its name. */
interface Target extends AutoCloseable {
    /** The targets whose inputs are commands. */
    List<String> COMMANDS = List.of(
            "ft-search",
            "ft-aggregate",
            "search-query",
            "documents",
            "json",
            "vectors",
            "arrays",
            "sketches",
            "series",
            "keys");

    List<String> ALL =
            Stream.concat(COMMANDS.stream(), Stream.of("dump", "rdb")).toList();

    /** Those of some targets that {@code -Dfuzz.targets} lists, or all of them. */
    static List<String> chosenOf(List<String> names) {
        List<String> chosen = List.of(
                System.getProperty("fuzz.targets", String.join(",", ALL)).split(","));
        return names.stream().filter(chosen::contains).toList();
    }

    static Target named(String name) {
        return switch (name) {
            case "dump" -> new DumpTarget();
            case "rdb" -> new RdbTarget();
            default -> new CommandTarget(Corpus.named(name));
        };
    }

    /** Valid inputs, from which the fuzzer starts. */
    List<byte[]> seeds();

    /** Returns the first error with which the input was refused, or null. Any exception is a finding. */
    @Nullable
    String run(byte[] input);

    /** An input as a line of the corpus. */
    default String lineOf(byte[] input) {
        return HexFormat.of().formatHex(input);
    }

    default byte[] inputOf(String line) {
        return HexFormat.of().parseHex(line);
    }

    @Override
    default void close() {}
}
