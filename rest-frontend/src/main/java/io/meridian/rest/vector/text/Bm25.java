// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.vector.text;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.Xxh3;
import io.meridian.engine.family.vector.SparseVectors;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The built-in sparse model: an entry for each English stem, whose index is a hash of it. A query supplies the inverse
 * document frequencies. Stored vectors depend on every step here, so a change needs a new model name.
 */
public final class Bm25 {
    private static final double K1 = 1.2;
    private static final double B = 0.75;

    /** Fixed, so that a document's vector does not depend on the others. */
    private static final double AVERAGE_WORDS = 32;

    /** A longer word is not stemmed. */
    private static final int STEMMED_CHARS_MAX = 40;

    private static final Set<String> STOP_WORDS = Set.of(
            ("a an and are as at be but by for if in into is it no not of on or s such t that the their then there "
                            + "these they this to was will with")
                    .split(" ", -1));

    private Bm25() {}

    public static Bytes ofDocument(String text) {
        SortedMap<Integer, Float> entries = counts(text);
        double words = entries.values().stream().mapToDouble(count -> count).sum();
        double damping = K1 * (1 - B + B * words / AVERAGE_WORDS);
        entries.replaceAll((_, count) -> (float) (count * (K1 + 1) / (count + damping)));
        return SparseVectors.encode(entries);
    }

    public static Bytes ofQuery(String text) {
        return SparseVectors.encode(counts(text));
    }

    /** A word is a run of letters, digits and marks, or a single ideograph. */
    private static SortedMap<Integer, Float> counts(String text) {
        SortedMap<Integer, Float> counts = new TreeMap<>();
        int start = 0;
        for (int at = 0; at < text.length(); ) {
            int symbol = text.codePointAt(at);
            int next = at + Character.charCount(symbol);
            boolean isIdeograph = Character.isIdeographic(symbol);
            if (isIdeograph || !isInWord(symbol)) {
                count(text.substring(start, at), counts);
                count(isIdeograph ? text.substring(at, next) : "", counts);
                start = next;
            }
            at = next;
        }
        count(text.substring(start), counts);
        return counts;
    }

    private static boolean isInWord(int symbol) {
        int type = Character.getType(symbol);
        return Character.isLetterOrDigit(symbol)
                || type == Character.NON_SPACING_MARK
                || type == Character.COMBINING_SPACING_MARK;
    }

    private static void count(String word, Map<Integer, Float> counts) {
        String lower = Casing.lower(word);
        if (!lower.isEmpty() && !STOP_WORDS.contains(lower)) {
            String stem = lower.length() > STEMMED_CHARS_MAX ? lower : PorterStemmer.stem(lower);
            counts.merge((int) Xxh3.hash(Bytes.of(stem)) & Integer.MAX_VALUE, 1f, Float::sum);
        }
    }
}
