// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Limits the size of the regular expressions that clients send. */
public final class RegexLimit {
    /**
     * Limit (groups): Regular expression | {REGEX_SIZE_MAX} characters with its counted repetitions written out |
     * {@code INVALID_REGULAR_EXPRESSION}
     *
     * <p>That is how RE2/J compiles it.
     */
    private static final int REGEX_SIZE_MAX = 10_000;

    /** A counted repetition, with the end of the group or quotation that it repeats, if it follows one. */
    private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(\\d+)(?:,(\\d*))?\\}");

    private RegexLimit() {}

    /** Overestimates: it assumes that all repeated groups are nested, and that each spans the whole expression. */
    public static boolean isTooLarge(String regex) {
        double ofGroups = 1;
        double ofCharacters = 1;
        Matcher repetition = REPETITION.matcher(regex);
        while (regex.length() <= REGEX_SIZE_MAX && repetition.find()) {
            String upper = Objects.requireNonNullElse(repetition.group(3), "");
            double count = Math.max(1, Double.parseDouble(upper.isEmpty() ? repetition.group(2) : upper));
            if (repetition.group(1) == null) {
                ofCharacters += count;
            } else {
                ofGroups *= count;
            }
        }
        return (regex.length() + ofCharacters) * ofGroups > REGEX_SIZE_MAX;
    }
}
