// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyTest {
    private static final List<Long> NUMBERS = List.of(0L, 1L, 255L, 256L, 65_535L, 1L << 41, Long.MAX_VALUE, -1L);
    private static final List<String> TEXTS =
            List.of("", "\0", "\0\0", "\1", "a", "a\0", "a\0b", "a\1", "ab", "b", "é");

    @Test
    void keysSortPartByPart() {
        List<Bytes> textFirst = new ArrayList<>();
        TEXTS.forEach(text -> NUMBERS.forEach(
                number -> textFirst.add(Key.of(text).then(number).bytes())));
        List<Bytes> numberFirst = new ArrayList<>();
        NUMBERS.forEach(number ->
                TEXTS.forEach(text -> numberFirst.add(Key.of(number).then(text).bytes())));

        assertThat(textFirst).isSorted().doesNotHaveDuplicates();
        assertThat(numberFirst).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aPrefixAndItsEndEncloseExactlyTheKeysThatStartWithIt() {
        for (String prefix : TEXTS) {
            for (String first : TEXTS) {
                for (Key key : List.of(
                        Key.of(first), Key.of(first).then(-1), Key.of(first).then("é"))) {
                    boolean isInside = Key.of(prefix).bytes().compareTo(key.bytes()) <= 0
                            && key.bytes().compareTo(Key.of(prefix).end().bytes()) < 0;
                    assertThat(isInside).as("%s in %s", first, prefix).isEqualTo(first.equals(prefix));
                }
            }
        }
    }

    @Test
    void nextSkipsNoLongerKey() {
        Key key = Key.of("a");

        assertThat(key.next().bytes())
                .isGreaterThan(key.bytes())
                .isLessThanOrEqualTo(key.then(0).bytes())
                .isLessThan(key.then("").bytes());
    }

    @Test
    void theFirstNumberCanBeReadBack() {
        for (long number : NUMBERS) {
            assertThat(Key.ofBytes(Key.of(number).then("x").bytes()).firstNumber())
                    .isEqualTo(number);
        }
        assertThat(Key.ROOT.firstNumber()).isZero();
        assertThat(Key.ofBytes(Bytes.of(new byte[] {4, 1})).firstNumber()).isZero();
    }
}
