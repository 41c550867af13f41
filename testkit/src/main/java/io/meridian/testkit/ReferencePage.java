// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/** Keeps a page of docs/reference equal to what a test renders from the product's declarations. */
public final class ReferencePage {
    private static final int HEADER_LINES = 5;

    private ReferencePage() {}

    /** Fails unless the page has this text. With {@code -Ddocs.update}, it rewrites the page first. */
    public static void check(String name, String markdown) throws IOException {
        assertTrue(
                markdown.lines().limit(HEADER_LINES).anyMatch(line -> line.startsWith("<!-- Generated")),
                name + " must say in its first lines that it is generated");
        Path page = SourceTree.ROOT.resolve("docs/reference").resolve(name);
        if (System.getProperty("docs.update") != null) {
            Files.writeString(page, markdown);
        }
        String advice = "docs/reference/" + name + " is out of date: run this test with -Ddocs.update";
        String[] expected = markdown.split("\n", -1);
        String[] actual = Files.readString(page).split("\n", -1);
        for (int i = 0; i < Math.min(expected.length, actual.length); i++) {
            assertEquals(expected[i], actual[i], advice + "; line " + (i + 1));
        }
        assertEquals(expected.length, actual.length, advice + "; number of lines");
    }

    /** The head of a table, after a blank line. */
    public static String table(String... columns) {
        return "\n" + row((Object[]) columns) + "|---".repeat(columns.length) + "|\n";
    }

    /** One row of a table. */
    public static String row(Object... cells) {
        return Stream.of(cells).map(String::valueOf).collect(joining(" | ", "| ", " |\n"));
    }

    public static String code(Object text) {
        return "`" + text + "`";
    }

    /** A link to a heading of the same page. */
    public static String link(String text, String heading) {
        String anchor = heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_ -]", "");
        return "[" + text + "](#" + anchor.replace(' ', '-') + ")";
    }
}
