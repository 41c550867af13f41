// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.http.HttpException;
import io.meridian.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Counts the responses to authenticated requests by status, since the node started. Thread-safe. */
public final class ResponseCounts {
    /** The statuses that are counted. Any other counts as the first of its class. */
    public static final List<Integer> STATUSES =
            List.of(200, 201, 202, 400, 403, 404, 405, 412, 413, 429, 500, 503, 504);

    private final Map<Integer, LongAdder> counts =
            STATUSES.stream().collect(Collectors.toUnmodifiableMap(status -> status, _ -> new LongAdder()));

    /** Runs a handler, and counts its response or its error. */
    public CompletionStage<Response> counted(Supplier<CompletionStage<Response>> handler) {
        try {
            return handler.get()
                    .whenComplete((response, failed) -> add(failed == null ? response.status() : statusOf(failed)));
        } catch (RuntimeException refused) {
            add(statusOf(refused));
            throw refused;
        }
    }

    private static HttpResponseStatus statusOf(Throwable failed) {
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        return cause instanceof HttpException refused ? refused.status() : HttpResponseStatus.INTERNAL_SERVER_ERROR;
    }

    private void add(HttpResponseStatus status) {
        int code = status.code();
        LongAdder count = counts.get(counts.containsKey(code) ? code : code / 100 * 100);
        if (count != null) {
            count.increment();
        }
    }

    /** How many responses had one of the {@link #STATUSES}. */
    public long of(int status) {
        return Objects.requireNonNull(counts.get(status)).sum();
    }
}
