// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static io.meridian.queue.send.SenderFixture.delivery;
import static io.meridian.queue.send.SenderFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import io.meridian.engine.queue.model.Target;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AttemptsTest {
    private static final long NOW_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    @Test
    void only2xxIsASuccess() {
        assertThat(List.of(200, 204, 299)).allMatch(status -> judge(status).outcome() == Outcome.DELIVERED);
        assertThat(List.of(300, 400, 404, 489, 500))
                .allMatch(status -> judge(status).outcome() == Outcome.RETRYABLE);
    }

    @Test
    void theRetriesEndOnlyWithBothTheStatusAndTheHeader() {
        assertThat(judge(489, "upstash-nonretryable-error", "True").outcome()).isEqualTo(Outcome.FATAL);
        assertThat(judge(500, "Upstash-NonRetryable-Error", "true").outcome()).isEqualTo(Outcome.RETRYABLE);
    }

    @Test
    void theDefaultBackOffIsThatOfQStash() {
        assertThat(IntStream.of(0, 1, 2, 3, 4, 99)
                        .mapToLong(retried ->
                                Attempts.failed(retry("", retried), "").retryDelayMillis() / 1_000))
                .containsExactly(12L, 148L, 1_808L, 22_026L, 86_400L, 86_400L);
    }

    @Test
    void aDelayInTheResponseWinsOverTheExpression() {
        Map.of(
                        "0", 0L,
                        "1.5", 1_500L,
                        "86400", 86_400_000L,
                        "6m5s", 365_000L,
                        "20ms", 20L,
                        "2000\u00c2\u00b5s", 2L,
                        "Thu, 01 Jan 2026 00:01:00 GMT", 60_000L,
                        "Wed, 31 Dec 2025 00:00:00 GMT", 0L)
                .forEach((value, millis) -> assertThat(
                                judge(429, "Retry-After", value).retryDelayMillis())
                        .as(value)
                        .isEqualTo(millis));
    }

    @Test
    void anInvalidOrDistantDelayIsIgnored() {
        assertThat(List.of("", "soon", "-1", "86401", "1767225660", "9".repeat(40), "Sat, 03 Jan 2026 00:00:00 GMT"))
                .allMatch(value -> judge(429, "Retry-After", value).retryDelayMillis() == 4_000);
    }

    @Test
    void theFirstHeaderWithAValidDelayCounts() {
        Attempt attempt =
                judge(429, "X-RateLimit-Reset-Tokens", "3s", "X-RateLimit-Reset-Requests", "2s", "Retry-After", "soon");
        assertThat(attempt.retryDelayMillis()).isEqualTo(2_000);
    }

    private static Attempt judge(int status, String... namesAndValues) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            response.headers().add(namesAndValues[i], namesAndValues[i + 1]);
        }
        return Attempts.ofResponse(retry("pow(2, retried) * 1000", 2), response, ResponseBody.excerpt(), NOW_MILLIS);
    }

    private static Delivery retry(String expression, int retried) {
        Target target = Target.of("http://hooks.test").withRetries(100, expression);
        return delivery(message("").withTarget(target), retried, false);
    }
}
