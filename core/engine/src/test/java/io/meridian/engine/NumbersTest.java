// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NumbersTest {
    /** With quadratic backtracking, a million digits would take hours on every replica that applies the entry. */
    @ParameterizedTest
    @ValueSource(strings = {"", "0x", ".", "1e", "1."})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLongNonNumberIsRejectedQuickly(String start) {
        assertThat(Numbers.asDouble(Bytes.of(start + "1".repeat(1_000_000) + "x")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5e-324", "1e-323", "1.5e-323", "2.5", "1e+23"})
    void doublesAreFormattedWithTheFewestDigits(String text) {
        assertThat(Numbers.format(Double.parseDouble(text))).isEqualTo(text);
    }

    @Test
    void aLongNumberIsValid() {
        assertThat(Numbers.asDouble(Bytes.of("1." + "1".repeat(1_000_000)))).hasValue(1.1111111111111112);
    }

    /** Short decimals take a fast path. */
    @Test
    void aShortDecimalIsTheNearestDouble() {
        Random random = new Random(7);
        for (int i = 0; i < 200_000; i++) {
            long digits = random.nextLong(1L << random.nextInt(1, 54));
            String text = (random.nextBoolean() ? "-" : "")
                    + BigDecimal.valueOf(digits, random.nextInt(16)).toPlainString();

            assertThat(Numbers.asDouble(Bytes.of(text))).hasValue(Double.parseDouble(text));
        }
        assertThat(Numbers.asDouble(Bytes.of("-0")).orElseThrow()).isEqualTo(-0.0);
        for (String none : List.of("", "-", ".", "-.", "1..2", "1.2.3", "1-", "1 ", "--1", "1a")) {
            assertThat(Numbers.asDouble(Bytes.of(none))).as(none).isEmpty();
        }
    }
}
