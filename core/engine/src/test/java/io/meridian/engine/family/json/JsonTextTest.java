// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.JsonText;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parsing and serializing JSON text. */
class JsonTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "null | null",
                " [ true , false ] | [true,false]",
                "0 | 0",
                "-0 | -0.0",
                "127 | 127",
                "-128 | -128",
                "128 | 128",
                "-32769 | -32769",
                "2147483648 | 2147483648",
                "9223372036854775807 | 9223372036854775807",
                "-9223372036854775808 | -9223372036854775808",
                "9223372036854775808 | 9223372036854775808",
                "18446744073709551615 | 18446744073709551615",
                "18446744073709551616 | 1.8446744073709552e19",
                "-9223372036854775809 | -9.223372036854776e18",
                "1.0 | 1.0",
                "1e2 | 100.0",
                "1E-2 | 0.01",
                "0.00001 | 0.00001",
                "0.000001 | 1e-6",
                "0.00000123 | 1.23e-6",
                "12345678.5 | 12345678.5",
                "1e15 | 1000000000000000.0",
                "1e16 | 1e16",
                "1.5e300 | 1.5e300",
                "5e-324 | 5e-324",
                "1512060373.222988 | 1512060373.222988",
                "[`a\\u0041\\n\\/\\u0001`] | [`aA\\n/\\u0001`]",
                "[`\\ud83d\\ude00\\u00e4`] | [`\uD83D\uDE00\u00e4`]",
                "{`b`:1,`a`:{}} | {`b`:1,`a`:{}}",
                "{`a`:1,`b`:2,`a`:3} | {`a`:3,`b`:2}",
            })
    void textRoundTripsInItsShortestForm(String text, String expected) {
        assertThat(roundTrip(text.replace('`', '"'))).isEqualTo(expected.replace('`', '"'));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{ | EOF while parsing an object at line 1 column 1",
                "[ | EOF while parsing a list at line 1 column 1",
                "[1 | EOF while parsing a list at line 1 column 2",
                "[1, | EOF while parsing a value at line 1 column 3",
                "[1,] | trailing comma at line 1 column 4",
                "[1 2] | expected `,` or `]` at line 1 column 4",
                "{'a':1} | key must be a string at line 1 column 2",
                "{\"a\" 1} | expected `:` at line 1 column 6",
                "{\"a\":1 \"b\"} | expected `,` or `}` at line 1 column 8",
                "{\"a\":1,} | trailing comma at line 1 column 8",
                "1 2 | trailing characters at line 1 column 3",
                "01 | invalid number at line 1 column 2",
                "1. | EOF while parsing a value at line 1 column 2",
                "1.x | invalid number at line 1 column 3",
                "1e999 | number out of range at line 1 column 5",
                "nul | EOF while parsing a value at line 1 column 3",
                "nuxx | expected ident at line 1 column 3",
                "\"a | EOF while parsing a string at line 1 column 2",
                "\"\\x\" | invalid escape at line 1 column 3",
                "hello | expected value at line 1 column 1",
            })
    void invalidTextIsRejectedWithRedisJsonMessages(String text, String expected) {
        assertThatThrownBy(() -> roundTrip(text)).hasMessage(expected);
    }

    @Test
    void errorsReportTheirLine() {
        assertThatThrownBy(() -> roundTrip("")).hasMessage("EOF while parsing a value at line 1 column 0");
        assertThatThrownBy(() -> roundTrip("[1,\n  x]")).hasMessage("expected value at line 2 column 3");
        assertThatThrownBy(() -> roundTrip("\"a\nb\""))
                .hasMessage("control character (\\u0000-\\u001F) found while parsing a string at line 2 column 0");
    }

    @Test
    void nestingHasALimit() {
        assertThat(roundTrip("[".repeat(127) + "]".repeat(127))).hasSize(254);
        assertThatThrownBy(() -> roundTrip("[".repeat(128) + "]".repeat(128)))
                .hasMessage("recursion limit exceeded at line 1 column 128");
    }

    @Test
    void duplicateNameReplacesItsValueInLargeObjectsToo() {
        for (int size : new int[] {5, 30, 500, 20_000}) {
            String once = members(size, 1);

            assertThat(roundTrip("{" + once + "," + members(size, 2) + "}")).isEqualTo("{" + members(size, 2) + "}");
        }
    }

    private static String members(int size, int value) {
        return IntStream.range(0, size).mapToObj(i -> "\"m" + i + "\":" + value).collect(Collectors.joining(","));
    }

    @Test
    void numbersOfAllSizesRoundTrip() {
        Random random = new Random(4);
        for (int i = 0; i < 20_000; i++) {
            double number = Double.longBitsToDouble(random.nextLong());
            if (Double.isFinite(number)) {
                String text = JsonText.number(number);
                assertThat(Double.parseDouble(text)).as(text).isEqualTo(number);
                assertThat(roundTrip(text)).isEqualTo(text);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "FP64, 0.1, 0.1",
        "FP32, 0.123456789, 0.12345679",
        "FP32, 100.0, 100.0",
        "FP16, 0.3, 0.3",
        "FP16, 0.1, 0.1",
        "FP16, -2.5, -2.5",
        "FP16, 1000.3, 1000.5",
        "FP16, 0.00001, 0.00001",
        "BF16, 0.7, 0.7",
        "BF16, 100.0, 100.0",
        "BF16, 1e30, 1e30",
    })
    void floatsAreRoundedToANarrowerType(NarrowFloats type, double number, double expected) {
        assertThat(type.narrowed(number)).isEqualTo(expected);
    }

    private static String roundTrip(String text) {
        return JsonText.of(JsonParser.parse(Bytes.of(text), SipHash.seeded(1)).value())
                .toString();
    }
}
