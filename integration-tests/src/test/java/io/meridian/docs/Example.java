// SPDX-License-Identifier: Apache-2.0
package io.meridian.docs;

import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A block of shell, JavaScript or Python in a page of the manual.
 *
 * @param output the block without a language that follows it directly, if any. In it, {@code …} stands for any text
 *     within a line, and a line of only {@code …} for any number of lines
 */
record Example(String language, String code, @Nullable String output) {
    private static final Pattern BLOCK = Pattern.compile(
            "^```(sh|js|python)\\n(.*?)^```\\n(?:\\n?```(?:text)?\\n(.*?)^```$)?", Pattern.DOTALL | Pattern.MULTILINE);

    /** The examples of a page, except those that start the demo. The path is relative to the source tree. */
    static List<Example> in(String page) throws IOException {
        return BLOCK.matcher(Files.readString(SourceTree.ROOT.resolve(page)))
                .results()
                .map(block -> new Example(block.group(1), block.group(2), block.group(3)))
                .filter(example -> !example.code().startsWith("bin/meridian demo"))
                .toList();
    }

    /** Whether the page states this output. White space at the ends of lines is ignored. */
    boolean states(String actual) {
        if (output == null) {
            return false;
        }
        String pattern = output.strip().lines().map(Example::patternOf).collect(Collectors.joining());
        return actual.strip()
                .lines()
                .map(line -> line.strip() + "\n")
                .collect(Collectors.joining())
                .matches(pattern);
    }

    private static String patternOf(String line) {
        return line.equals("…")
                ? "(?:.*\\n)*"
                : Stream.of(line.strip().split("…", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*", "", "\\n"));
    }
}
