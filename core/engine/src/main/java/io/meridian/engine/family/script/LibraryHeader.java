// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A library's first line, such as {@code #!lua name=mylib}. Errors match Redis' (functions.c,
 * functionExtractLibMetaData).
 */
record LibraryHeader(Bytes name) {
    private static final String NAME = "name=";
    private static final Pattern NAMES = Pattern.compile("[0-9A-Za-z_]+");
    // Matches one optionally quoted word. An unclosed quote makes the line invalid.
    private static final Pattern WORD =
            Pattern.compile("\\G\\s*+(?:\"([^\"]*)\"(?=\\s|$)|'([^']*)'(?=\\s|$)|([^\\s\"']\\S*))");

    static LibraryHeader of(Bytes code, int groupLevel) {
        if (!Shebang.isIn(code)) {
            throw new CommandException("ERR Missing library metadata");
        }
        int end = Shebang.lengthIn(code);
        if (end == code.length()) {
            throw new CommandException("ERR Invalid library metadata");
        }
        String text = code.slice(2, end).toString();
        List<String> words = groupLevel >= FeatureLevels.LEVEL_2
                ? Shebang.words(code.slice(2, end))
                        .orElseThrow(() -> new CommandException("ERR Invalid library metadata"))
                : wordsAtBaseLevel(text);
        int next = 0;
        if (!text.isEmpty() && !Character.isWhitespace(text.charAt(0)) && !words.isEmpty()) {
            if (!words.getFirst().equalsIgnoreCase("lua")) {
                throw new CommandException(Errors.quoting("ERR Engine '", Bytes.of(words.getFirst()), "' not found"));
            }
            next = 1;
        }
        String name = null;
        for (String word : words.subList(next, words.size())) {
            if (!Casing.lower(word).startsWith(NAME)) {
                throw new CommandException(Errors.quoting("ERR Invalid metadata value given: ", Bytes.of(word), ""));
            }
            if (name != null) {
                throw new CommandException("ERR Invalid metadata value, name argument was given multiple times");
            }
            name = word.substring(NAME.length());
        }
        if (name == null) {
            throw new CommandException("ERR Library name was not given");
        }
        checkName(name);
        return new LibraryHeader(Bytes.of(name));
    }

    /** Splits the line as feature level 1 does, where only a whole word may be quoted. */
    private static List<String> wordsAtBaseLevel(String line) {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(line.stripTrailing());
        int at = 0;
        while (matcher.find() && matcher.start() == at) {
            String quoted = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
            words.add(quoted == null ? matcher.group(3) : quoted);
            at = matcher.end();
        }
        if (at < line.stripTrailing().length()) {
            throw new CommandException("ERR Invalid library metadata");
        }
        return words;
    }

    /** Whether this is a valid library or function name. */
    static boolean isName(String name) {
        return NAMES.matcher(name).matches();
    }

    static final String BAD_NAME =
            "Library names can only contain letters, numbers, or underscores(_) and must be at least one character"
                    + " long";

    private static void checkName(String name) {
        if (!isName(name)) {
            throw new CommandException("ERR " + BAD_NAME);
        }
    }
}
