// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A valid input that can be made as long as wanted: {@code head open* middle close* tail}, with the same number of both
 * repeated parts. Each character stands for one byte of {@link Commands}.
 */
record Stretch(String head, String open, String middle, String close, String tail) {
    /** The capital I with a dot, and the capital sigma. */
    static final List<Bytes> QUADRATIC_IN_THE_JDK = List.of(Bytes.of("\u0130"), Bytes.of("\u03A3"));

    /**
     * Text whose case depends on its neighbours or changes its length, marks, supplementary characters, surrogates, and
     * bytes that are not UTF-8.
     */
    static final List<Bytes> UNUSUAL = Stream.concat(
                    Stream.of(
                                    "\u0130",
                                    "\u03A3",
                                    "a\u03A3\u0301",
                                    "\u00DF",
                                    "\uFB03",
                                    "\u0301",
                                    "\u200D",
                                    "\u4E2D",
                                    "\uD801\uDC00",
                                    "\uD83C\uDDE9",
                                    "\\ud800",
                                    "\\u0130")
                            .map(Bytes::of),
                    Stream.of("\u00ED\u00A0\u0080", "\u00C3", "\u00FF", "\0").map(Stretch::bytesOf))
            .toList();

    private static final Pattern MARK = Pattern.compile("<<|>>");
    private static final Pattern WORD = Pattern.compile("[a-z]{2,}");
    private static final Pattern TOKEN = Pattern.compile("\\w+|.", Pattern.DOTALL);
    private static final Pattern ARGUMENT = Pattern.compile("\\x1F[^\\x1E\\x1F]*");
    private static final int TOKENS_MAX = 12;
    private static final int ARGUMENTS_MAX = 5;

    /** Reads what {@link #toString} writes. */
    static Stretch of(String line) {
        String[] parts = MARK.split(textOf(Bytes.of(Commands.of(line).toInput())), -1);
        return parts.length == 3
                ? new Stretch(parts[0], parts[1], "", "", parts[2])
                : new Stretch(parts[0], parts[1], parts[2], parts[3], parts[4]);
    }

    /** Repeats some text inside one of the lower-case words, if there is one. */
    static Optional<Stretch> inAWord(byte[] seed, Bytes text, Random random) {
        String all = textOf(Bytes.of(seed));
        List<MatchResult> words = WORD.matcher(all).results().toList();
        return words.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        inserting(all, words.get(random.nextInt(words.size())).start() + 1, textOf(text)));
    }

    /** Repeats some tokens, arguments or unusual text, or nests a pair of brackets with what is next to them. */
    static Stretch random(byte[] seed, Random random) {
        String all = textOf(Bytes.of(seed));
        List<MatchResult> tokens = TOKEN.matcher(all).results().toList();
        List<int[]> pairs = pairsOf(tokens);
        int kind = random.nextInt(pairs.isEmpty() ? 4 : 6);
        if (kind == 0) {
            return inserting(
                    all, random.nextInt(all.length() + 1), textOf(UNUSUAL.get(random.nextInt(UNUSUAL.size()))));
        }
        if (kind < 4) {
            List<MatchResult> parts =
                    kind == 1 ? ARGUMENT.matcher(all).results().toList() : tokens;
            int first = random.nextInt(parts.size());
            int more = random.nextInt(1 + random.nextInt(kind == 1 ? ARGUMENTS_MAX : TOKENS_MAX));
            int start = parts.get(first).start();
            String part = all.substring(
                    start, parts.get(Math.min(parts.size() - 1, first + more)).end());
            // More commands are more requests, whose work may well depend on the earlier ones.
            return part.contains("\u001E") ? random(seed, random) : inserting(all, start, part);
        }
        int[] pair = pairs.get(random.nextInt(pairs.size()));
        int from = tokens.get(Math.max(0, pair[0] - random.nextInt(3))).start();
        int inner = tokens.get(Math.min(pair[1] - 1, pair[0] + (kind == 4 ? 0 : random.nextInt(TOKENS_MAX))))
                .end();
        int close = tokens.get(pair[1]).start();
        int to = tokens.get(Math.min(tokens.size() - 1, pair[1] + random.nextInt(4) / 3))
                .end();
        Stretch nested = new Stretch(
                all.substring(0, inner),
                all.substring(from, inner),
                all.substring(inner, close),
                all.substring(close, to),
                all.substring(close));
        return (nested.open + nested.close).contains("\u001E") ? random(seed, random) : nested;
    }

    /** The positions of the tokens that are matching brackets. */
    private static List<int[]> pairsOf(List<MatchResult> tokens) {
        List<int[]> pairs = new ArrayList<>();
        Deque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < tokens.size(); i++) {
            char first = tokens.get(i).group().charAt(0);
            if ("([{".indexOf(first) >= 0) {
                open.push(i);
            } else if (")]}".indexOf(first) >= 0 && !open.isEmpty()) {
                pairs.add(new int[] {open.pop(), i});
            }
        }
        return pairs;
    }

    private static Stretch inserting(String all, int at, String part) {
        return new Stretch(all.substring(0, at), part, "", "", all.substring(at));
    }

    /** Whether only characters outside ASCII are repeated, which are no syntax. */
    boolean isText() {
        return (open + close).chars().allMatch(c -> c > 127);
    }

    /** The bytes that each repetition adds. */
    int bytesEach() {
        return open.length() + close.length();
    }

    Commands times(int count) {
        return Commands.of(bytesOf(head + open.repeat(count) + middle + close.repeat(count) + tail)
                .toArray());
    }

    /** A line of a corpus, with the repeated parts between {@code <<} and {@code >>}. */
    @Override
    public String toString() {
        return Commands.of(bytesOf(head + "<<" + open + ">>" + middle + (close.isEmpty() ? "" : "<<" + close + ">>")
                                + tail)
                        .toArray())
                .toLine();
    }

    private static String textOf(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    private static Bytes bytesOf(String text) {
        return Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
