// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParsersTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            https://Example.COM example.com 443 / example.com
            HTTP://example.com:80?a=1#secret example.com 80 /?a=1 example.com
            http://example.com#@example.org example.com 80 / example.com
            http://my_host.:8080//a/../b%2F?x=@ my_host. 8080 //a/../b%2F?x=@ my_host.:8080
            https://example.com/é example.com 443 /%C3%A9 example.com
            http://192.0.2.1:65535/ 192.0.2.1 65535 / 192.0.2.1:65535
            http://[2001:DB8::1]:1/x 2001:db8::1 1 /x [2001:db8::1]:1
            http://[::ffff:192.0.2.1] ::ffff:192.0.2.1 80 / [::ffff:192.0.2.1]
            http://[1:2:3:4:5:6:7:8] 1:2:3:4:5:6:7:8 80 / [1:2:3:4:5:6:7:8]
            """)
    void urlIsSplitIntoWhatIsSent(String text, String host, int port, String target, String hostHeader) {
        DestinationUrl url = DestinationUrl.parse(text);

        assertThat(List.of(url.host(), url.port(), url.requestTarget(), url.hostHeader()))
                .isEqualTo(List.of(host, port, target, hostHeader));
        assertThat(url.isAddress()).isEqualTo(!host.contains("m"));
    }

    @Test
    void ambiguousOrMalformedUrlIsRefusedWithoutBeingQuoted() {
        List<String> urls = new ArrayList<>(List.of("", "example.com", "ftp://example.com", "httpſ://example.com"));
        String rests = """
                / :80 user:secret@example.com example.com\\@example.org example.com\\.example.org example.com:
                example.com:0 example.com:65536 example.com:+80 example.com:80:80 a..b .a a.. ex%61mple.com bücher.example
                \u212Aelvin.example 3221225985 192.513 0300.0.2.1 0xc0.0.2.1 0xc0000201 192.0.2.256 192.0.2.1. 192.0.2.1.5
                [ [] [::1 [::1]x [::1%25eth0] [1::2::3] [:::] [1:2:3:4:5:6:7] [1:2:3:4::5:6:7:8] [192.0.2.1] [12345::] ::1
                """;
        rests.lines().flatMap(line -> Stream.of(line.split(" ", -1))).forEach(rest -> urls.add("http://" + rest));
        List.of(" ", "\r\n", "\t", "\0", "\u007f", "\u0085", "\ud800", "a".repeat(DestinationUrl.LENGTH_MAX))
                .forEach(path -> urls.add("http://example.com/secret" + path));

        for (String url : urls) {
            assertThatThrownBy(() -> DestinationUrl.parse(url), url.replace("%", "%%"))
                    .hasMessageStartingWith("INVALID invalid destination url: ")
                    .hasMessageNotContaining("secret");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0s,0",
        "250ms,250",
        "1.5s,1500",
        ".5m,30000",
        "1d1h30m,91800000",
        "6m5s,365000",
        "1ns,1",
        "1500µs,2",
        "1w,604800000",
        "1mo,2592000000",
        "1y,31536000000"
    })
    void durationIsRoundedUpToMilliseconds(String text, long millis) {
        assertThat(Durations.millisOf("delay", text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", "-1s", "1 s", "1s5", "1.s", "1e3s", "1x", "1S", "99999999999999999999d"})
    void malformedDurationIsRefused(String text) {
        assertThatThrownBy(() -> Durations.millisOf("delay", text)).hasMessageStartingWith("INVALID invalid delay");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pow(2, retried) * 1000                       | 8000
            1 + 2 * 3 - 8 / 4 - 1                        | 4
            -(1 - retried) * ( 7 % 4 )                   | 6
            max(10, min(5, 6), abs(-11)) + sqrt(16)      | 15
            floor(1.9) + ceil(1.1) + round(2.5) + exp(0) | 7
            1e3                                          | 1000
            -5                                           | 0
            1 / 0                                        | 86400000
            """)
    void retryDelayIsEvaluatedAndClamped(String expression, long millis) {
        assertThat(RetryDelay.parse(expression).millisFor(3)).hasValue(millis);
    }

    @Test
    void retryDelayFallsBackToTheDefaultBackOff() {
        assertThat(IntStream.range(0, 5).mapToLong(retried -> RetryDelay.millisOf("", retried) / 1_000))
                .containsExactly(12L, 148L, 1_808L, 22_026L, 86_400L);
        assertThat(RetryDelay.millisOf("sqrt(-1)", 0)).isEqualTo(RetryDelay.millisOf("", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1 +", "(1", "1)", "1 2", "5s", "tries", "log(2)", "pow(2)", "abs(1, 2)", "min()"})
    void malformedRetryDelayIsRefused(String text) {
        assertThatThrownBy(() -> RetryDelay.parse(text)).hasMessageStartingWith("INVALID invalid retry delay");
    }

    @Test
    void retryDelayIsBoundedInDepthAndLength() {
        String deepest = "(".repeat(RetryDelay.DEPTH_MAX) + "1" + ")".repeat(RetryDelay.DEPTH_MAX);
        assertThat(RetryDelay.millisOf(deepest, 0)).isEqualTo(1);
        assertThatThrownBy(() -> RetryDelay.parse("-" + deepest)).hasMessageContaining("nested");
        assertThatThrownBy(() -> RetryDelay.parse("1".repeat(RetryDelay.LENGTH_MAX + 1)))
                .hasMessageContaining("longer");
    }

    @Test
    void flowControlNeedsALimit() {
        assertThat(FlowControl.parse("k", "parallelism=5, rate = 10,period=1m"))
                .isEqualTo(new FlowControl("k", 5, 10, 60_000));
        assertThat(FlowControl.parse("k", "Rate=1")).isEqualTo(new FlowControl("k", 0, 1, 1_000));
        for (String value : List.of("", "period=1s", "rate=0", "rate=-1", "rate=1,period=8d", "rate=1,x=2", "rate")) {
            assertThatThrownBy(() -> FlowControl.parse("k", value), value)
                    .hasMessageStartingWith("INVALID invalid flow control");
        }
    }

    @Test
    void headersAreBoundedAndCannotBreakALine() {
        List<Header> most = Collections.nCopies(ForwardedHeaders.COUNT_MAX, new Header("a", "b\té"));
        assertThat(ForwardedHeaders.check(most)).isEqualTo(most);
        List<List<Header>> refused = List.of(
                Collections.nCopies(ForwardedHeaders.COUNT_MAX + 1, new Header("a", "b")),
                List.of(new Header("a", "b".repeat(ForwardedHeaders.BYTES_MAX))),
                List.of(new Header("a", "secret\r\nb: c")),
                List.of(new Header("a", "secret\u010a")),
                List.of(new Header("a: secret", "c")),
                List.of(new Header("", "secret")));
        for (List<Header> headers : refused) {
            assertThatThrownBy(() -> ForwardedHeaders.check(headers))
                    .hasMessageStartingWith("INVALID")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void aHeaderNameIsAnHttpToken() {
        for (char c = 0; c < 0x200; c++) {
            String name = "a" + c;
            assertThat(ForwardedHeaders.isValidName(name))
                    .as(name)
                    .isEqualTo(name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+"));
        }
        assertThat(ForwardedHeaders.isValidName("a".repeat(256))).isTrue();
        assertThat(ForwardedHeaders.isValidName("a".repeat(257))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "café", "шаг 1", "🙂"})
    void textSurvivesAsAHeaderValue(String text) {
        assertThat(ForwardedHeaders.textOf(ForwardedHeaders.valueOf(text))).isEqualTo(text);
    }
}
