// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.filter;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.json.document.Json;
import io.meridian.index.search.AutomatonFootprint;
import io.meridian.index.search.Snapshot;
import io.meridian.index.search.TestedQuery;
import io.meridian.index.upstash.field.IndexedField;
import io.meridian.index.upstash.field.IndexedFields;
import io.meridian.index.upstash.field.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.AutomatonQuery;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.automaton.Automaton;

/** Compiles the operators on text for one command, and remembers the words to highlight. */
final class TextConditions {
    /** Limit (search): Words of a text in a filter of {@code SEARCH.*} | {WORDS_MAX} | Refused */
    private static final int WORDS_MAX = 128;

    /** Limit (search): Slop of a {@code $phrase} | {SLOP_MAX} | Refused */
    private static final int SLOP_MAX = 255;

    /**
     * Limit (search): A word in {@code $fuzzy}, or a prefix | {FUZZY_LENGTH_MAX} characters | Refused; {@code $smart}
     * matches a longer word exactly
     */
    private static final int FUZZY_LENGTH_MAX = 64;

    private static final int SMART_SLOP = 3;
    private static final float PHRASE_BOOST = 10;
    private static final float SLOPPY_BOOST = 5;
    private static final float WORD_BOOST = 2;

    private final IndexedFields fields;
    private final Snapshot snapshot;
    private final Map<IndexedField, Set<String>> sought = new HashMap<>();

    TextConditions(IndexedFields fields, Snapshot snapshot) {
        this.fields = fields;
        this.snapshot = snapshot;
    }

    Set<String> soughtIn(IndexedField field) {
        return sought.getOrDefault(field, Set.of());
    }

    /** Compiles an operator. An excluded condition has no words to highlight. */
    Query compile(IndexedField field, String operator, Argument operand, boolean isExcluded) {
        Condition condition = new Condition(field, operand, isExcluded);
        return switch (operator) {
            case "$smart" -> condition.smart();
            case "$fuzzy" -> condition.fuzzy();
            case "$phrase" -> condition.phrase();
            case "$regex" -> condition.matching(TermPatterns.regex(operand, true, snapshot.budget()));
            default -> condition.exact(condition.wordsOf(operand.text()), 0);
        };
    }

    private final class Condition {
        private final IndexedField field;
        private final Argument operand;
        private final boolean isExcluded;
        // How the operand spells each stem.
        private final Map<String, String> spellings = new HashMap<>();

        Condition(IndexedField field, Argument operand, boolean isExcluded) {
            this.field = field;
            this.operand = operand;
            this.isExcluded = isExcluded;
        }

        List<String> wordsOf(String text) {
            List<String> all = new ArrayList<>();
            for (Words words = field.words(text); words.next(); ) {
                if (all.size() == WORDS_MAX) {
                    throw operand.refusal("a text may have at most " + WORDS_MAX + " words");
                }
                all.add(words.word());
                spellings.put(all.getLast(), words.unstemmed());
            }
            return all;
        }

        /** The operand's text, which may stand in an object with options. */
        private List<String> wordsBeside(String... options) {
            return wordsOf(
                    operand.is(Json.Kind.OBJECT)
                            ? operand.allowing(options).require("value").text()
                            : operand.text());
        }

        Query exact(List<String> words, int slop) {
            if (!isExcluded) {
                sought.computeIfAbsent(field, _ -> new HashSet<>()).addAll(words);
            }
            return new PhraseQuery(
                    slop, field.lucene(), words.stream().map(Words::termOf).toArray(BytesRef[]::new));
        }

        Query matching(Automaton automaton) {
            long compilingBytes = AutomatonFootprint.ofBytes(automaton);
            snapshot.budget().charge(compilingBytes);
            AutomatonQuery query;
            try {
                query = new AutomatonQuery(new Term(field.lucene()), automaton);
            } catch (IllegalArgumentException _) {
                throw operand.refusal("the pattern is too large");
            }
            snapshot.budget().charge(query.ramBytesUsed() - compilingBytes);
            return new ScaledQuery(query, 1, snapshot);
        }

        private Query near(String word, int distance, boolean transposes, boolean isPrefix) {
            if (word.length() > FUZZY_LENGTH_MAX) {
                throw operand.refusal("a fuzzy word or a prefix may have at most " + FUZZY_LENGTH_MAX + " characters");
            }
            return matching(TermPatterns.fuzzy(word, distance, transposes, isPrefix));
        }

        /** A typo may mislead the stemmer, which turns "wireles" into "wirel". So the spelling is tried as well. */
        private Query similar(String stem, int distance, boolean transposes, boolean isPrefix) {
            BooleanQuery.Builder any =
                    new BooleanQuery.Builder().add(near(stem, distance, transposes, isPrefix), Occur.SHOULD);
            String spelling = spellings.getOrDefault(stem, stem);
            if (!spelling.equals(stem) && spelling.length() <= FUZZY_LENGTH_MAX) {
                any.add(near(spelling, distance, transposes, isPrefix), Occur.SHOULD);
            }
            return new ConstantScoreQuery(any.build());
        }

        Query fuzzy() {
            List<String> words = wordsBeside("value", "distance", "transpositionCostOne", "prefix");
            int distance = operand.integer("distance", 0, 2, 1);
            boolean transposes = operand.flag("transpositionCostOne", true);
            boolean isPrefix = operand.flag("prefix", false);
            BooleanQuery.Builder all = new BooleanQuery.Builder();
            words.forEach(word -> all.add(similar(word, distance, transposes, isPrefix), Occur.MUST));
            return all.build();
        }

        Query phrase() {
            List<String> words = wordsBeside("value", "slop", "prefix");
            if (operand.find("slop").isPresent() && operand.find("prefix").isPresent()) {
                throw operand.refusal("a phrase cannot have both slop and prefix");
            }
            if (!operand.flag("prefix", false) || words.isEmpty()) {
                return exact(words, operand.integer("slop", 0, SLOP_MAX, 0));
            }
            Query last = near(words.getLast(), 0, false, true);
            if (words.size() == 1) {
                return last;
            }
            // Testing the text itself needs no limit on the words that have the prefix.
            Query candidates = new BooleanQuery.Builder()
                    .add(exact(words.subList(0, words.size() - 1), 0), Occur.MUST)
                    .add(last, Occur.MUST)
                    .build();
            return new TestedQuery(
                    candidates,
                    snapshot,
                    hit -> fields.values(hit.content(), field).stream()
                            .anyMatch(value -> hasPhraseWithPrefix(value, words)));
        }

        private boolean hasPhraseWithPrefix(Bytes text, List<String> phrase) {
            List<String> start = phrase.subList(0, phrase.size() - 1);
            List<String> before = new ArrayList<>();
            for (Words words = field.words(text.toString()); words.next(); ) {
                snapshot.checkDeadline();
                String word = words.word();
                if (word.startsWith(phrase.getLast()) && before.equals(start)) {
                    return true;
                }
                before.add(word);
                if (before.size() > start.size()) {
                    before.removeFirst();
                }
            }
            return false;
        }

        Query smart() {
            String text = operand.text();
            BooleanQuery.Builder all = new BooleanQuery.Builder();
            StringBuilder loose = new StringBuilder();
            int at = 0;
            for (int open = text.indexOf('"'); open >= 0; open = text.indexOf('"', at)) {
                int close = text.indexOf('"', open + 1);
                if (close < 0 || (field.declared().skipsTokenizing() && close - open + 1 < text.length())) {
                    break;
                }
                List<String> quoted = wordsOf(text.substring(open + 1, close));
                if (!quoted.isEmpty()) {
                    all.add(new BoostQuery(exact(quoted, 0), PHRASE_BOOST), Occur.MUST);
                }
                loose.append(text, at, open).append(field.declared().skipsTokenizing() ? "" : " ");
                at = close + 1;
            }
            addLoosely(wordsOf(loose.append(text, at, text.length()).toString()), all);
            return all.build();
        }

        private void addLoosely(List<String> words, BooleanQuery.Builder all) {
            if (words.size() > 1) {
                all.add(new BoostQuery(exact(words, 0), PHRASE_BOOST), Occur.SHOULD);
                all.add(new BoostQuery(exact(words, SMART_SLOP), SLOPPY_BOOST), Occur.SHOULD);
            }
            BooleanQuery.Builder any = new BooleanQuery.Builder();
            BooleanQuery.Builder fuzzy = new BooleanQuery.Builder();
            for (int i = 0; i < words.size(); i++) {
                String word = words.get(i);
                Query exact = exact(List.of(word), 0);
                any.add(exact, Occur.SHOULD);
                fuzzy.add(
                        word.length() > FUZZY_LENGTH_MAX ? exact : similar(word, 1, true, i == words.size() - 1),
                        Occur.MUST);
            }
            all.add(new BoostQuery(any.build(), WORD_BOOST), Occur.SHOULD);
            // So that even the most common word outranks a fuzzy match, which scores 1.
            all.add(new BoostQuery(new ConstantScoreQuery(any.build()), WORD_BOOST), Occur.SHOULD);
            all.add(new ConstantScoreQuery(fuzzy.build()), Occur.SHOULD);
        }
    }
}
