// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** Runs the items of one request, such as its topics, each of which succeeds or fails on its own. */
final class PerItemResults {
    /**
     * Limit (topics): Topics, partitions or resources in one administrative request | {MAX} | {@code POLICY_VIOLATION}
     *
     * <p>Kafka's controller has the same limit.
     */
    private static final int MAX = 10_000;

    /** How many writes are in flight together, so that they share round trips and log entries. */
    private static final int WINDOW = 64;

    /** A message may quote the client's text. */
    private static final int MESSAGE_LENGTH_MAX = 500;

    private PerItemResults() {}

    /** An item with its result, or with an error that is not {@code NONE}. */
    record Outcome<I, R>(I item, Optional<R> result, ApiError error) {
        short code() {
            return error.error().code();
        }

        @Nullable
        String message() {
            String message = error.message();
            return message == null ? null : message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX));
        }
    }

    /**
     * Starts the items in order, and waits for all. Items with the same key fail, and have one outcome.
     *
     * @param start may also throw the item's failure
     */
    static <I, R> List<Outcome<I, R>> run(
            KafkaCall call, Collection<I> items, Function<I, Object> keyOf, Function<I, CompletableFuture<R>> start) {
        requireFew(items.size());
        Map<Object, List<I>> byKey =
                items.stream().collect(Collectors.groupingBy(keyOf, LinkedHashMap::new, Collectors.toList()));
        List<CompletableFuture<Outcome<I, R>>> started = new ArrayList<>();
        for (List<I> same : byKey.values()) {
            if (started.size() >= WINDOW) {
                var _ = started.get(started.size() - WINDOW).join();
            }
            I item = same.getFirst();
            CompletableFuture<R> result = same.size() > 1
                    ? CompletableFuture.failedFuture(new InvalidRequestException("the request names it twice"))
                    : startOrFail(item, start);
            ApiKeys request = call.context().header.apiKey();
            started.add(result.handle((value, failure) -> failure == null
                    ? new Outcome<>(item, Optional.of(value), ApiError.NONE)
                    : new Outcome<>(item, Optional.empty(), KafkaErrors.of(failure, request))));
        }
        return started.stream().map(CompletableFuture::join).toList();
    }

    private static <I, R> CompletableFuture<R> startOrFail(I item, Function<I, CompletableFuture<R>> start) {
        try {
            return start.apply(item);
        } catch (RuntimeException failure) {
            if (!KafkaErrors.isExpected(failure)) {
                throw failure;
            }
            return CompletableFuture.failedFuture(failure);
        }
    }

    static void requireFew(int count) {
        if (count > MAX) {
            throw new PolicyViolationException("too many topics or partitions in the request; the limit is " + MAX);
        }
    }
}
