// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** The commands' arguments for COMMAND DOCS. A line of command-syntax.txt is parsed when it is first needed. */
final class CommandSyntax {
    private static final Map<String, String> LINES = CommandLines.load("command-syntax.txt");
    private static final Map<String, List<Argument>> PARSED = new ConcurrentSkipListMap<>();

    private CommandSyntax() {}

    /** A command's arguments, by its name in the command table; empty if it has none, or no line. */
    static List<Argument> of(String name) {
        String line = LINES.get(name);
        return line == null ? List.of() : PARSED.computeIfAbsent(name, _ -> SyntaxParser.parse(line));
    }

    /** The commands that have a line. */
    static Set<String> names() {
        return LINES.keySet();
    }
}
