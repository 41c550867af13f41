// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A resource of lines in sections, each of which starts with its name in brackets. {@code #} starts a comment line. */
record Corpus(Map<String, List<String>> sections) {
    static Corpus named(String name) {
        Map<String, List<String>> sections = new HashMap<>();
        List<String> section = new ArrayList<>();
        try (InputStream file = Objects.requireNonNull(Corpus.class.getResourceAsStream(name + ".txt"), name)) {
            for (String line : new String(file.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .toList()) {
                if (line.startsWith("[")) {
                    section = new ArrayList<>();
                    sections.put(line.substring(1, line.length() - 1), section);
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    section.add(line);
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return new Corpus(sections);
    }

    List<String> section(String name) {
        return sections.getOrDefault(name, List.of());
    }

    /** Commands that run before each input. */
    List<String> given() {
        return section("given");
    }

    /** Inputs that must succeed. */
    List<String> seeds() {
        return section("seeds");
    }

    /** Inputs that once caused a fault. */
    List<String> findings() {
        return section("findings");
    }
}
