// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * The Unicode classes and case folding of Rust's regex crate. They come from a resource, because the JDK's change with
 * its version, and replicas must agree.
 */
final class Unicode {
    /** The letters of the classes. A set of classes has one bit for each. */
    static final String CLASSES = "dDsSwW";

    private static final BitSet DIGIT;
    private static final BitSet SPACE;
    private static final BitSet WORD;

    /** For each character, the distance to the next one in the cycle of its cases. */
    private static final int[] NEXT_CASE;

    static {
        List<String> lines = lines();
        DIGIT = ranges(lines, "digit");
        SPACE = ranges(lines, "space");
        WORD = ranges(lines, "word");
        List<int[]> cycles = items(lines, "case");
        NEXT_CASE =
                new int[1 + cycles.stream().flatMapToInt(Arrays::stream).max().orElseThrow()];
        for (int[] cycle : cycles) {
            for (int i = 0; i < cycle.length; i++) {
                NEXT_CASE[cycle[i]] = cycle[(i + 1) % cycle.length] - cycle[i];
            }
        }
    }

    private Unicode() {}

    static boolean isWord(int character) {
        return WORD.get(character);
    }

    /** Whether a character is in any of a set of {@link #CLASSES}. */
    static boolean isInAny(int classes, int character) {
        int own = (DIGIT.get(character) ? 1 : 2) | (SPACE.get(character) ? 4 : 8) | (isWord(character) ? 16 : 32);
        return (classes & own) != 0;
    }

    /** The next character with the same simple case folding. At most four calls lead back to the first. */
    static int nextCase(int character) {
        return character < NEXT_CASE.length ? character + NEXT_CASE[character] : character;
    }

    private static BitSet ranges(List<String> lines, String name) {
        BitSet all = new BitSet();
        items(lines, name).forEach(range -> all.set(range[0], range[1] + 1));
        return all;
    }

    private static List<int[]> items(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .flatMap(line -> Arrays.stream(line.split(" ")).skip(1))
                .map(item -> Arrays.stream(item.split("-"))
                        .mapToInt(hex -> Integer.parseInt(hex, 16))
                        .toArray())
                .toList();
    }

    private static List<String> lines() {
        try (InputStream stream = Objects.requireNonNull(Unicode.class.getResourceAsStream("unicode.txt"))) {
            return new String(stream.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
