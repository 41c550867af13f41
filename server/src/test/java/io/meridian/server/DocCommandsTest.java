// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Passes the {@code meridian} command lines in the documentation to the real parser. */
final class DocCommandsTest {
    private static final Path ROOT = SourceTree.ROOT;
    /** Matches the arguments of a command, up to a comment, redirection or next command. */
    private static final Pattern LINE = Pattern.compile(
            "(?m)(?:\\bbin/|-- |^(?!.*OPTION))meridian ((?:init|join|server|edge|demo|database|config|admin|certs|version)\\b[^`'\\n#|&;>]*?)"
                    + "(?=\\s*(?:[`'\\n#|&;>]|\\d>))");

    @Test
    void everyDocumentedCommandLineParses() throws IOException {
        CommandLine parser = Meridian.commandLine();
        int lines = 0;
        for (Path page : pages()) {
            for (MatchResult line : LINE.matcher(Files.readString(page).replace("\\\n", ""))
                    .results()
                    .toList()) {
                try {
                    var _ = parser.parseArgs(args(line).toArray(String[]::new));
                } catch (CommandLine.MissingParameterException _) {
                    // Prose may mention a command without its required arguments.
                } catch (CommandLine.ParameterException refused) {
                    throw new AssertionError(page + ": " + line.group(), refused);
                }
                lines++;
            }
        }
        assertThat(lines).isGreaterThan(20);
    }

    private static List<String> args(MatchResult line) {
        return List.of(line.group(1).strip().split("\\s+"));
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        for (String place : List.of(".", "docs", "k8s", "examples", "chaos-tests")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(place), place.equals("docs") ? 2 : 1)) {
                // The decision records are an archive.
                files.filter(file -> file.toString().endsWith(".md") && !file.startsWith(ROOT.resolve("docs/adr")))
                        .forEach(pages::add);
            }
        }
        return pages;
    }
}
