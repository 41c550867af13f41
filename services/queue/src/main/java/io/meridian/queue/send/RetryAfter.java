// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.ForwardedHeaders;
import io.meridian.engine.queue.model.RetryDelay;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Date;
import java.util.List;
import java.util.OptionalLong;

/** Reads the delay that a failing response asks for. */
final class RetryAfter {
    private static final List<String> HEADERS =
            List.of("Retry-After", "X-RateLimit-Reset", "X-RateLimit-Reset-Requests", "X-RateLimit-Reset-Tokens");

    private static final int VALUE_CHARS_MAX = 60;

    private RetryAfter() {}

    /** The delay in the first of the headers that has a valid one of at most a day. */
    static OptionalLong millisOf(HttpHeaders headers, long nowMillis) {
        for (String name : HEADERS) {
            String value = headers.get(name, "");
            if (!value.isEmpty() && value.length() <= VALUE_CHARS_MAX) {
                OptionalLong millis = parse(ForwardedHeaders.textOf(value), nowMillis);
                if (millis.isPresent() && millis.getAsLong() <= RetryDelay.MILLIS_MAX) {
                    return millis;
                }
            }
        }
        return OptionalLong.empty();
    }

    /** Parses a number of seconds, a duration such as 6m5s, or a date. */
    private static OptionalLong parse(String value, long nowMillis) {
        boolean lacksUnit = Character.isDigit(value.charAt(value.length() - 1));
        OptionalLong duration = Durations.tryParse(lacksUnit ? value + "s" : value);
        Date date = duration.isPresent() ? null : DateFormatter.parseHttpDate(value);
        return date == null
                ? duration
                : OptionalLong.of(Math.max(0, date.toInstant().toEpochMilli() - nowMillis));
    }
}
