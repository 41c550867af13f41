// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.filter;

import io.meridian.index.search.AutomatonFootprint;
import io.meridian.index.search.QueryBudget;
import org.apache.lucene.util.automaton.Automaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;
import org.apache.lucene.util.automaton.Operations;
import org.apache.lucene.util.automaton.RegExp;
import org.apache.lucene.util.automaton.TooComplexToDeterminizeException;
import org.apache.lucene.util.automaton.Transition;
import org.jspecify.annotations.Nullable;

/** Builds the deterministic automata that match terms. */
public final class TermPatterns {
    /** Limit (search): A regular expression of {@code SEARCH.*} | {REGEX_LENGTH_MAX} characters | Refused */
    private static final int REGEX_LENGTH_MAX = 256;

    /**
     * Limit (search): A regex of {@code SEARCH.*}, with repetitions written out | {REGEX_SIZE_MAX} characters | Refused
     */
    private static final int REGEX_SIZE_MAX = 512;

    private TermPatterns() {}

    /** Matches the words within an edit distance of a word or, for a prefix, all that start with one of those. */
    static Automaton fuzzy(String word, int distance, boolean transposes, boolean isPrefix) {
        Automaton near = new LevenshteinAutomata(word, transposes).toAutomaton(distance);
        return isPrefix ? withAnySuffix(near) : near;
    }

    /** Unlike a concatenation, this keeps the automaton deterministic. */
    private static Automaton withAnySuffix(Automaton words) {
        Automaton longer = new Automaton();
        for (int state = 0; state < words.getNumStates(); state++) {
            longer.setAccept(longer.createState(), words.isAccept(state));
        }
        Transition step = new Transition();
        for (int state = 0; state < words.getNumStates(); state++) {
            if (words.isAccept(state)) {
                longer.addTransition(state, state, 0, Character.MAX_CODE_POINT);
                continue;
            }
            for (int left = words.initTransition(state, step); left > 0; left--) {
                words.getNextTransition(step);
                longer.addTransition(state, step.dest, step.min, step.max);
            }
        }
        longer.finishState();
        return Operations.removeDeadStates(longer);
    }

    /** Matches what a regular expression matches as a whole. */
    public static Automaton regex(Argument pattern, boolean ignoresCase, QueryBudget budget) {
        if (pattern.text().length() > REGEX_LENGTH_MAX) {
            throw pattern.refusal("a regex may have at most " + REGEX_LENGTH_MAX + " characters");
        }
        try {
            RegExp parsed = new RegExp(
                    inLuceneSyntax(pattern),
                    RegExp.NONE,
                    ignoresCase ? RegExp.CASE_INSENSITIVE | RegExp.CASE_INSENSITIVE_RANGE : 0);
            if (sizeOf(parsed) > REGEX_SIZE_MAX) {
                throw pattern.refusal("the regex repeats too much");
            }
            Automaton ambiguous = parsed.toAutomaton();
            long workingBytes = AutomatonFootprint.ofDeterminizing(ambiguous);
            budget.charge(workingBytes);
            Automaton deterministic = Operations.determinize(ambiguous, Operations.DEFAULT_DETERMINIZE_WORK_LIMIT);
            budget.charge(deterministic.ramBytesUsed() - workingBytes);
            return deterministic;
        } catch (IllegalArgumentException invalid) {
            throw pattern.refusal("invalid regex (" + invalid.getMessage() + ")");
        } catch (TooComplexToDeterminizeException _) {
            throw pattern.refusal("the regex is too complex");
        }
    }

    /** Lucene would take anchors and the marks of special groups literally, and a quote as the start of a string. */
    private static String inLuceneSyntax(Argument pattern) {
        String text = pattern.text();
        StringBuilder out = new StringBuilder();
        boolean isInClass = false;
        int at = 0;
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == '\\' && at < text.length()) {
                out.append(next).append(text.charAt(at++));
            } else if (isInClass || next == '[') {
                isInClass = next != ']';
                out.append(next);
            } else if (next == '(' && text.startsWith("?:", at)) {
                out.append(next);
                at += 2;
            } else if ((next == '(' && text.startsWith("?", at))
                    || (next == '^' && at > 1)
                    || (next == '$' && at < text.length())) {
                throw pattern.refusal("a regex cannot have flags, lookarounds or inner anchors");
            } else if (next != '^' && next != '$') {
                out.append(next == '"' ? "\\\"" : String.valueOf(next));
            }
        }
        return out.toString();
    }

    private static double sizeOf(@Nullable RegExp part) {
        if (part == null) {
            return 0;
        }
        return switch (part.kind) {
            case REGEXP_REPEAT_MIN -> (part.min + 1.0) * sizeOf(part.exp1);
            case REGEXP_REPEAT_MINMAX -> Math.max(1, part.max) * sizeOf(part.exp1);
            case REGEXP_STRING -> Math.max(1, part.s.length());
            default -> Math.max(1, sizeOf(part.exp1) + sizeOf(part.exp2));
        };
    }
}
