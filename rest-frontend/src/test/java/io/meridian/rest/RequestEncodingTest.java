// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.rest.message.RestLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests with {@code Meridian-Request-Encoding: base64}. */
@Timeout(60)
class RequestEncodingTest {
    private static final String BASE64 = "Meridian-Request-Encoding: base64";
    private static final String RESP2 = "Upstash-Response-Format: resp2";

    private final RestFixture rest = new RestFixture(new RestLimits(1000, 1000, 1 << 20, 4096, 10, 10, 60_000, 60_000));
    private final HttpPeer http = rest.connect();

    @AfterEach
    void stop() {
        http.close();
        rest.close();
    }

    @Test
    void argumentsMayBeBinaryEmptyOrUnpadded() {
        // MSET \x00\xff "" a \xff
        http.ask("POST", "/", "[\"TVNFVA==\",\"AP8=\",\"\",\"YQ\",\"\\/w==\"]", BASE64);

        assertThat(http.ask("GET", "/mget/%00%FF/a", "", "Upstash-Encoding: base64")
                        .body())
                .isEqualTo("{\"result\":[\"\",\"/w==\"]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"a b\"", "\"_w==\"", "\"A\"", "\"YQ==YQ==\"", "1234", "true"})
    void oneInvalidArgumentRefusesTheWholePipeline(String argument) {
        // INCR a, then ECHO
        HttpPeer.Answer answer =
                http.ask("POST", "/pipeline", "[[\"SU5DUg==\",\"YQ==\"],[\"RUNITw==\"," + argument + "]]", BASE64);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("must be a base64 string");
        assertThat(http.ask("GET", "/exists/a", "").body()).isEqualTo("{\"result\":0}");
    }

    @Test
    void commandTextAndOtherEncodingsAreRefused() {
        assertThat(http.ask("POST", "/", "PING", BASE64).status()).isEqualTo(400);
        assertThat(http.ask("POST", "/", "[\"PING\"]", "Meridian-Request-Encoding: hex")
                        .body())
                .contains("expected base64");
    }

    @Test
    void aTransactionAnswersInResp2OnlyWithTheHeader() {
        assertThat(http.ask("POST", "/multi-exec", "[[\"INCR\",\"a\"]]", RESP2).body())
                .isEqualTo("[{\"result\":1}]");
        assertThat(http.ask("POST", "/multi-exec", "[[\"SU5DUg==\",\"YQ==\"]]", RESP2, BASE64)
                        .body())
                .isEqualTo(":2\r\n");

        HttpPeer.Answer refused = http.ask("POST", "/multi-exec", "[[\"SU5DUg==\"]]", RESP2, BASE64);
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body()).startsWith("-ERR wrong number of arguments");
    }

    @Test
    void theLimitOfACommandAppliesToItsDecodedSize() {
        // TYPE has 4 bytes, and 332 groups have 996.
        String largest = "[\"VFlQRQ==\",\"" + "AAAA".repeat(332);

        assertThat(http.ask("POST", "/", largest + "\"]", BASE64).status()).isEqualTo(200);
        assertThat(http.ask("POST", "/", largest + "AA==\"]", BASE64).status()).isEqualTo(413);
    }
}
