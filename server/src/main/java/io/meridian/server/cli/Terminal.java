// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import io.meridian.metadata.Names;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes text from a server or another user safe for a terminal or a shell. */
final class Terminal {

    private static final Pattern PLAIN_WORD = Pattern.compile("[A-Za-z0-9_.,/:@%+-]*");

    private Terminal() {}

    /** Replaces each unprintable character by its JSON escape. */
    static String printable(String text) {
        return Names.UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group().chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining())));
    }

    /** Asks the user a question, and returns whether the answer is yes. Without a terminal it is. */
    // Since JDK 25, System.console() returns null again if there is no terminal.
    @SuppressWarnings("SystemConsoleNull")
    static boolean confirms(String question) {
        java.io.Console console = System.console();
        if (console == null || !console.isTerminal()) {
            return true;
        }
        String answer = console.readLine("%s [y/N] ", printable(question));
        return answer != null && answer.strip().matches("(?i)y(es)?");
    }

    /** A line of a .env file that a shell can source. It has quotes only if needed, because Docker keeps them. */
    static String assignment(String name, String value) {
        return name + "=" + word(value);
    }

    /** One word for a shell, with quotes only if needed. */
    static String word(String value) {
        return PLAIN_WORD.matcher(value).matches()
                ? value
                : "'" + printable(value).replace("'", "'\\''") + "'";
    }
}
