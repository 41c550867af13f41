// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.RetryDelay;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/** Decides what becomes of a message after an attempt, and when it is retried. */
final class Attempts {
    private static final int NON_RETRYABLE_STATUS = 489;

    private Attempts() {}

    static Attempt ofResponse(Delivery delivery, HttpResponse head, ResponseBody body, long nowMillis) {
        int status = head.status().code();
        boolean isSuccess = status / 100 == 2;
        boolean isNeeded =
                delivery.needsResponseBody() || delivery.message().spec().hasFollowUp();
        if (isSuccess && !isNeeded) {
            // Only the status is stored, so the rest would just fill the replicated log.
            return new Attempt(
                    delivery.claim(),
                    Outcome.DELIVERED,
                    0,
                    new DestinationResponse(status, List.of(), Bytes.EMPTY, ""));
        }
        HttpHeaders headers = head.headers();
        List<Header> lines = new ArrayList<>(headers.size());
        headers.forEach(line -> lines.add(new Header(line.getKey(), line.getValue())));
        DestinationResponse whole = new DestinationResponse(status, lines, body.content(), "", !body.isWhole());
        DestinationResponse stored = isNeeded ? whole : whole.excerpt();
        if (status == NON_RETRYABLE_STATUS && headers.contains("Upstash-NonRetryable-Error", "true", true)) {
            return new Attempt(delivery.claim(), Outcome.FATAL, 0, stored);
        }
        if (isSuccess) {
            return new Attempt(delivery.claim(), Outcome.DELIVERED, 0, stored);
        }
        long delayMillis = RetryAfter.millisOf(headers, nowMillis).orElseGet(() -> backOffMillis(delivery));
        return new Attempt(delivery.claim(), Outcome.RETRYABLE, delayMillis, stored);
    }

    /** Adds an explanation to a response that has failed. */
    static Attempt withError(Attempt attempt, String error) {
        DestinationResponse response = attempt.response();
        return new Attempt(
                attempt.claim(),
                attempt.outcome(),
                attempt.retryDelayMillis(),
                new DestinationResponse(
                        response.status(), response.headers(), response.body(), error, response.isBodyCut()));
    }

    /** An attempt that got no response. */
    static Attempt failed(Delivery delivery, String error) {
        return new Attempt(
                delivery.claim(), Outcome.RETRYABLE, backOffMillis(delivery), DestinationResponse.ofError(error));
    }

    /** An attempt that a retry would not help. */
    static Attempt refused(Delivery delivery, String error) {
        return new Attempt(delivery.claim(), Outcome.FATAL, 0, DestinationResponse.ofError(error));
    }

    private static long backOffMillis(Delivery delivery) {
        return RetryDelay.millisOf(delivery.message().spec().target().retryDelay(), delivery.retried());
    }
}
