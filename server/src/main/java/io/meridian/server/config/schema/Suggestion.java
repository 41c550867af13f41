// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config.schema;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Suggests a correction for a misspelled name. */
public final class Suggestion {
    private Suggestion() {}

    /** Returns {@code "; did you mean 'x'?"} with the nearest candidate; empty if none is close. */
    public static String nearest(String word, Collection<String> words) {
        return nearest(word, words, UnaryOperator.identity());
    }

    /** The same for candidates that include aliases: a misspelled alias gets its primary name as the suggestion. */
    public static String nearest(String word, Collection<String> words, UnaryOperator<String> primaryName) {
        int farthest = Math.max(1, word.length() / 3);
        return words.stream()
                .filter(known -> distance(word, known) <= farthest)
                .min(Comparator.comparingInt((String known) -> distance(word, known))
                        .thenComparing(Comparator.naturalOrder()))
                .map(known -> "; did you mean '" + primaryName.apply(known) + "'?")
                .orElse("");
    }

    /** The Levenshtein distance, ignoring case, hyphens and underscores. */
    private static int distance(String left, String right) {
        String a = plain(left);
        String b = plain(right);
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }

    private static String plain(String word) {
        return word.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }
}
