// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.List;
import java.util.regex.Pattern;

/** Checks the names, ids and counts that clients choose. A failed check throws {@link QueueError#INVALID}. */
public final class Names {
    /**
     * Limit (messages): Message: names, ids and labels | Names of {LENGTH_MAX} and ids of {ID_LENGTH_MAX} characters;
     * {LABELS_MAX} labels | 400
     */
    public static final int LENGTH_MAX = 255;

    public static final int ID_LENGTH_MAX = 512;
    public static final int LABELS_MAX = 16;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1," + LENGTH_MAX + "}");
    private static final Pattern COUNT = Pattern.compile("[0-9]{1,9}");

    private Names() {}

    /** Whether a text can name a queue, a schedule, a label, a URL group or a flow-control key. */
    public static boolean isValid(String name) {
        return NAME.matcher(name).matches();
    }

    public static String require(String what, String name) {
        if (!isValid(name)) {
            throw QueueError.INVALID.because("invalid " + what + ": it must have 1 to " + LENGTH_MAX
                    + " letters, digits, hyphens, underscores or periods");
        }
        return name;
    }

    /** Checks an opaque id, such as one for deduplication. */
    public static String requireId(String what, String id) {
        if (id.isEmpty() || id.length() > ID_LENGTH_MAX || id.chars().anyMatch(Character::isISOControl)) {
            throw QueueError.INVALID.because("invalid " + what + ": it must have 1 to " + ID_LENGTH_MAX
                    + " characters, and no control characters");
        }
        return id;
    }

    /** Parses a whole number that is not negative. */
    public static int countOf(String what, String text) {
        if (!COUNT.matcher(text).matches()) {
            throw QueueError.INVALID.because("invalid " + what + ": expected a whole number from 0 to 999999999");
        }
        return Integer.parseInt(text);
    }

    /** Checks the labels of a message, and drops repeated ones. */
    public static List<String> labels(List<String> labels) {
        if (labels.size() > LABELS_MAX) {
            throw QueueError.INVALID.because("a message can have at most " + LABELS_MAX + " labels");
        }
        return labels.stream().map(label -> require("label", label)).distinct().toList();
    }

    /** Parses true or false in any case, or throws {@link QueueError#INVALID}. */
    public static boolean booleanOf(String what, String text) {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw QueueError.INVALID.because("invalid " + what + ": expected true or false");
        }
        return text.equalsIgnoreCase("true");
    }
}
