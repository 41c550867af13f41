// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.testkit.Sources;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A row of docs/reference/limits.md, which one paragraph of Javadoc declares:
 *
 * <pre>
 * Limit (kafka): Unanswered requests of a connection | {IN_FLIGHT_MAX} | The socket is not read
 * </pre>
 *
 * <p>The paragraph belongs on the constant that holds the limit. If there is none, as for a setting, it belongs on the
 * class that enforces the limit. It names one of the {@link LimitsPage}'s sections, and its cells are Markdown in which
 * {@link LimitValues} replaces each pair of braces.
 */
record DeclaredLimit(Path source, String section, String subject, String limit, String beyond) {
    private static final String START = "Limit (";
    private static final Pattern JAVADOC = Pattern.compile(Sources.JAVADOC);
    private static final Pattern PARAGRAPH = Pattern.compile("Limit \\(([a-z-]+)\\): ([^|]+) \\| ([^|]+) \\| ([^|]+)");

    /** The declarations in one source file. */
    static Stream<DeclaredLimit> allIn(Path source) {
        return JAVADOC.matcher(Sources.read(source))
                .results()
                .map(javadoc -> javadoc.group(1))
                .filter(javadoc -> javadoc.contains(START))
                .flatMap(javadoc -> Sources.markdown(javadoc).lines())
                .filter(paragraph -> paragraph.contains(START))
                .map(paragraph -> parse(source, paragraph));
    }

    static DeclaredLimit parse(Path source, String paragraph) {
        Matcher cells = PARAGRAPH.matcher(paragraph);
        if (!cells.matches()) {
            throw new AssertionError(source + ": expected a paragraph of the form"
                    + " 'Limit (section): subject | limit | beyond it', but found: " + paragraph);
        }
        return new DeclaredLimit(source, cells.group(1), cells.group(2), cells.group(3), cells.group(4));
    }

    List<String> cells() {
        return List.of(subject, limit, beyond);
    }
}
