// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class JsonLimitsTest {
    private static final JsonFactory JSON =
            new JsonLimits(3, 5_000, 7, 9, 11).factory().build();

    @Test
    void eachLimitAcceptsItsValueAndRejectsOneMore() throws IOException {
        assertLimit(3, depth -> "[".repeat(depth) + "]".repeat(depth));
        assertLimit(5_000, chars -> '"' + "s".repeat(chars) + '"');
        assertLimit(7, chars -> "{\"" + "n".repeat(chars) + "\":1}");
        assertLimit(9, digits -> "[" + "1".repeat(digits) + "]");
        assertLimit(11, tokens -> "[1" + ",1".repeat(tokens - 3) + "]");
    }

    @Test
    void unlimitedTokensAreNotCounted() {
        JsonFactory json =
                new JsonLimits(1, 1, 1, 1, JsonLimits.UNLIMITED).factory().build();

        assertThat(json.streamReadConstraints().hasMaxTokenCount()).isFalse();
    }

    @Test
    void fieldNamesAreNotSharedBetweenParsers() throws IOException {
        assertThat(firstName()).isEqualTo("name").isNotSameAs(firstName());
    }

    private static String firstName() throws IOException {
        try (JsonParser parser = parser("{\"name\":1}")) {
            parser.nextToken();
            return parser.nextFieldName();
        }
    }

    private static void assertLimit(int limit, IntFunction<String> document) throws IOException {
        read(document.apply(limit));
        assertThatThrownBy(() -> read(document.apply(limit + 1))).isInstanceOf(StreamConstraintsException.class);
    }

    private static void read(String document) throws IOException {
        try (JsonParser parser = parser(document)) {
            while (parser.nextToken() != null) {
                assertThat(parser.getText()).isNotEmpty();
            }
        }
    }

    private static JsonParser parser(String document) throws IOException {
        return JSON.createParser(document.getBytes(StandardCharsets.UTF_8));
    }
}
