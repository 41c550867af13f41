// SPDX-License-Identifier: Apache-2.0
package io.meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CaseConversionsTest {
    /** A conversion of anything but the name of a constant or a command. */
    private static final Pattern CONVERSION =
            Pattern.compile("(?<!name\\(\\))(?<!\\s)\\s*\\.to(Lower|Upper)Case\\(Locale");

    /** Folders without code that converts a client's text. */
    private static final Set<String> SKIPPED = Set.of(
            ".git",
            "target",
            "node_modules",
            "test",
            "bench",
            "chaos-tests",
            "examples",
            "simulation",
            "testkit",
            "lua",
            "http",
            "cli",
            "config",
            "demo");

    /** The JDK takes quadratic time for some letters. */
    @Test
    void onlyCasingConvertsTheTextOfClients() throws IOException {
        List<String> converting = new ArrayList<>();
        Files.walkFileTree(SourceTree.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return SKIPPED.contains(folder.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                String name = file.getFileName().toString();
                if (name.endsWith(".java")) {
                    String source = Files.readString(file);
                    if (source.contains("Case(Locale")
                            && CONVERSION.matcher(source).find()) {
                        converting.add(name);
                    }
                }
                return FileVisitResult.CONTINUE;
            }
        });

        assertThat(converting).containsExactly("Casing.java");
    }
}
