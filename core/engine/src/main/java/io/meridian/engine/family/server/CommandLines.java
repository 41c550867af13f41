// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** Reads a resource that has one line of text per command. */
final class CommandLines {
    private CommandLines() {}

    /**
     * The texts by command name. Each line has a name and, after at least two spaces, a text, which is otherwise empty.
     * Empty lines and # comments are skipped.
     */
    static Map<String, String> load(String resource) {
        Map<String, String> texts = new TreeMap<>();
        for (String line : read(resource).lines().toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] nameAndText = line.split(" {2,}", 2);
            String name = nameAndText[0];
            if (name.contains(" ") || texts.put(name, nameAndText.length == 2 ? nameAndText[1] : "") != null) {
                throw new IllegalStateException(resource + " has a malformed or duplicate line: " + line);
            }
        }
        return texts;
    }

    private static String read(String resource) {
        try (InputStream stream = CommandLines.class.getResourceAsStream(resource)) {
            if (stream == null) {
                throw new IllegalStateException(resource + " is missing");
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
