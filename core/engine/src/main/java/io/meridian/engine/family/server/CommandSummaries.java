// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.server;

import java.util.Map;

/** The one-line command summaries for COMMAND DOCS, loaded from command-summaries.txt. */
final class CommandSummaries {
    private static final Map<String, String> BY_NAME = CommandLines.load("command-summaries.txt");

    private CommandSummaries() {}

    /** A command's summary, by its name in the command table; empty if there is none. */
    static String of(String name) {
        return BY_NAME.getOrDefault(name, "");
    }

    /** All summaries, by command name. */
    static Map<String, String> all() {
        return BY_NAME;
    }
}
