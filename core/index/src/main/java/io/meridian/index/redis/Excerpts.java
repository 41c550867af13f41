// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.search.Attribute;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.redis.document.Words;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The options HIGHLIGHT and SUMMARIZE of FT.SEARCH. */
final class Excerpts {
    private static final int SPAN_BYTES = 32;

    /** The pieces and the fragment that a sought word adds. */
    private static final int MARK_BYTES = 128;

    // Null without the option, and empty for all text fields.
    private @Nullable Set<Bytes> highlighted;
    private @Nullable Set<Bytes> summarized;
    private Bytes open = Bytes.of("<b>");
    private Bytes close = Bytes.of("</b>");
    private Bytes separator = Bytes.of("... ");
    private int fragments = 3;
    private int fragmentWords = 20;

    /** A word's place in a text. */
    private record Span(int start, int end, boolean isSought) {}

    /** Consecutive words, from one index up to another. */
    private record Fragment(int from, int to, long sought) {}

    /** Consumes the next option if it is one of the two. */
    boolean take(SearchArgs in) {
        if (in.take("HIGHLIGHT")) {
            highlighted = new HashSet<>();
            while (in.isAt("FIELDS") || in.isAt("TAGS")) {
                if (in.take("FIELDS")) {
                    highlighted.addAll(in.nextList());
                } else if (in.take("TAGS")) {
                    open = in.next();
                    close = in.next();
                }
            }
            return true;
        }
        if (!in.take("SUMMARIZE")) {
            return false;
        }
        summarized = new HashSet<>();
        while (true) {
            if (in.take("FIELDS")) {
                summarized.addAll(in.nextList());
            } else if (in.take("FRAGS")) {
                fragments = (int) in.nextWithin(1, Short.MAX_VALUE);
            } else if (in.take("LEN")) {
                fragmentWords = (int) in.nextWithin(1, Short.MAX_VALUE);
            } else if (in.take("SEPARATOR")) {
                separator = in.next();
            } else {
                return true;
            }
        }
    }

    /** Whether either option applies to a field. */
    boolean changes(IndexField field) {
        return field.type() == Attribute.Type.TEXT && (covers(highlighted, field) || covers(summarized, field));
    }

    private static boolean covers(@Nullable Set<Bytes> names, IndexField field) {
        return names != null && (names.isEmpty() || names.contains(field.name()));
    }

    Bytes of(IndexField field, Bytes text, Predicate<String> isSought, QueryBudget budget) {
        List<Span> words = new ArrayList<>();
        long pieceBytes = 0;
        for (Words all = new Words(text); all.next(); ) {
            budget.chargeResults(SPAN_BYTES);
            words.add(new Span(all.start(), all.end(), isSought.test(all.word())));
            pieceBytes += words.getLast().isSought ? MARK_BYTES : 0;
        }
        budget.charge(pieceBytes);
        List<Bytes> pieces = new ArrayList<>();
        boolean marks = covers(highlighted, field);
        if (!covers(summarized, field) || words.isEmpty()) {
            add(pieces, text, 0, text.length(), marks ? words : List.of());
        } else {
            for (Fragment fragment : bestFragments(words)) {
                List<Span> part = words.subList(fragment.from, fragment.to);
                add(pieces, text, part.getFirst().start, part.getLast().end, marks ? part : List.of());
                pieces.add(fragment.sought > 0 ? separator : Bytes.EMPTY);
            }
        }
        budget.chargeResults(-(long) SPAN_BYTES * words.size());
        long length = pieces.stream().mapToLong(Bytes::length).sum();
        Reply.checkBytes(length);
        budget.charge(length);
        ByteWriter out = new ByteWriter((int) length);
        pieces.forEach(piece -> out.raw(piece.array(), piece.offset(), piece.length()));
        // The caller charges the text that it keeps.
        budget.charge(-pieceBytes - length);
        return out.toBytes();
    }

    private void add(List<Bytes> pieces, Bytes text, int start, int end, List<Span> words) {
        int at = start;
        for (Span word : words) {
            if (word.isSought) {
                pieces.addAll(List.of(text.slice(at, word.start), open, text.slice(word.start, word.end), close));
                at = word.end;
            }
        }
        pieces.add(text.slice(at, end));
    }

    /** The fragments with the most sought words, in the order of the text; its beginning if it has none. */
    private List<Fragment> bestFragments(List<Span> words) {
        List<Fragment> found = new ArrayList<>();
        for (int i = 0, covered = 0; i < words.size(); i++) {
            if (i >= covered && words.get(i).isSought) {
                int from = Math.max(covered, i - fragmentWords / 2);
                covered = Math.min(words.size(), from + fragmentWords);
                found.add(new Fragment(
                        from,
                        covered,
                        words.subList(from, covered).stream()
                                .filter(Span::isSought)
                                .count()));
            }
        }
        if (found.isEmpty()) {
            return List.of(new Fragment(0, Math.min(words.size(), fragments * fragmentWords), 0));
        }
        return found.stream()
                .sorted(Comparator.comparingLong(Fragment::sought).reversed())
                .limit(fragments)
                .sorted(Comparator.comparingInt(Fragment::from))
                .toList();
    }
}
