// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest {
    // Each case was checked with KEYS on a redis-server.
    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "h?llo hello true",
                "h?llo hllo false",
                "h*llo hllo true",
                "h*llo heeeello true",
                "h*l*o hello true",
                "h*x*o hello false",
                "h[ae]llo hallo true",
                "h[ae]llo hillo false",
                "h[^e]llo hallo true",
                "h[^e]llo hello false",
                "h[a-b]llo hbllo true",
                "h[b-a]llo hbllo true",
                "h[a-b]llo hcllo false",
                "h[a-]llo h-llo false",
                "a\\*b a*b true",
                "a\\*b axb false",
                "a\\ a\\ true",
                "a[\\]]b a]b true",
                "a[b ab true",
                "a[b ac false",
                "a[^ ac true",
                "a[ ac false",
                "a[]b ab false",
                "a[^]b axb true",
                "** x true",
                "a** a true",
                "a*? a false",
                "a*a a false",
                "*a*b*c xxaxxbxxc true",
                "*a*b*c xxaxxbxxcx false",
                "A a false",
            })
    void matchesAsRedisDoes(String pattern, String text, boolean expected) {
        assertThat(Glob.of(Bytes.of(pattern)).matches(Bytes.of(text))).isEqualTo(expected);
    }

    @Test
    void ignoringCaseFoldsOnlyLetters() {
        assertThat(Glob.ignoringCase(Bytes.of("MAX[a-z]*")).matches(Bytes.of("maxMemory")))
                .isTrue();
        assertThat(Glob.ignoringCase(Bytes.of("[")).matches(Bytes.of("{"))).isFalse();
    }

    @Test
    void anEmptyTextMatchesTheEmptyPatternOnly() {
        assertThat(Glob.of(Bytes.EMPTY).matches(Bytes.EMPTY)).isTrue();
        assertThat(Glob.of(Bytes.of("*")).matches(Bytes.EMPTY)).isFalse();
        assertThat(Glob.of(Bytes.EMPTY).matches(Bytes.of("a"))).isFalse();
    }

    @Test
    void manyStarsAreNotSlow() {
        Bytes pattern = Bytes.of("a*".repeat(Glob.MIDDLE_MAX) + "b");
        Bytes text = Bytes.of("a".repeat(20_000));

        assertThat(Glob.of(pattern).matches(text)).isFalse();
    }

    /** Each case would take over a minute at one step per text byte and 64 pattern elements. */
    @Test
    @Tag("long")
    void aLongPatternIsNotSlowOnALongText() {
        int length = Glob.BYTES_MAX - 1;
        Bytes text = Bytes.of("a".repeat(length));
        for (int i = 0; i < 20; i++) {
            assertThat(Glob.of(Bytes.of("?".repeat(length))).matches(text)).isTrue();
            assertThat(Glob.of(Bytes.of("*" + "a".repeat(length - 1) + "b")).matches(text))
                    .isFalse();
            assertThat(Glob.of(Bytes.of("?".repeat(length) + "*")).matches(text))
                    .isTrue();
        }
    }

    /** A character class is parsed once, not for each text. */
    @Test
    void aLongCharacterClassIsNotSlow() {
        Glob glob = Glob.of(Bytes.of("?".repeat(70) + "[" + "a-z".repeat(Glob.BYTES_MAX / 4) + "]*"));
        Bytes text = Bytes.of("a".repeat(80));

        for (int i = 0; i < 100_000; i++) {
            assertThat(glob.matches(text)).isTrue();
        }
    }

    @Test
    void patternsThatWouldBeSlowAreRejected() {
        String longest = "?".repeat(Glob.MIDDLE_MAX);

        assertThat(Glob.of(Bytes.of("b*" + longest + "*b")).matches(Bytes.of("b" + longest + "b")))
                .isTrue();
        assertThatThrownBy(() -> Glob.of(Bytes.of("*" + longest + "?*")))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("between its first and last star");
        assertThatThrownBy(() -> Glob.of(Bytes.of(new byte[Glob.BYTES_MAX + 1])))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("pattern too long");
    }

    @Test
    void patternsOfAnyLengthMatchTheReferenceImplementation() {
        Random random = new Random(12);
        int matched = 0;
        for (int i = 0; i < 20_000; i++) {
            // Only letters and stars, so that the reference is short. Lengths are around 64, the word boundary of
            // Shift-And.
            String text = word(random, "ab", random.nextInt(1, 140));
            StringBuilder pattern = new StringBuilder();
            for (int at = 0; at < text.length(); ) {
                int skipped = random.nextInt(30) == 0 ? random.nextInt(8) : 0;
                pattern.append(skipped > 0 || random.nextInt(40) == 0 ? "*" : "");
                at = Math.min(text.length(), at + skipped);
                pattern.append(at < text.length() ? text.charAt(at++) : "");
            }
            if (random.nextBoolean()) {
                pattern.setCharAt(random.nextInt(pattern.length()), 'a');
            }

            boolean expected = matches(pattern.toString(), text);

            assertThat(Glob.of(Bytes.of(pattern.toString())).matches(Bytes.of(text)))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(expected);
            matched += expected ? 1 : 0;
        }
        assertThat(matched).isBetween(5_000, 19_000);
    }

    private static String word(Random random, String letters, int length) {
        return random.ints(length, 0, letters.length())
                .mapToObj(i -> letters.substring(i, i + 1))
                .collect(Collectors.joining());
    }

    private static boolean matches(String pattern, String text) {
        boolean[] ends = new boolean[text.length() + 1];
        ends[0] = true;
        for (int i = 0; i < pattern.length(); i++) {
            char element = pattern.charAt(i);
            boolean[] next = new boolean[ends.length];
            for (int t = 0; t < ends.length; t++) {
                next[t] = element == '*'
                        ? ends[t] || (t > 0 && next[t - 1])
                        : t > 0 && ends[t - 1] && text.charAt(t - 1) == element;
            }
            ends = next;
        }
        return ends[text.length()];
    }
}
