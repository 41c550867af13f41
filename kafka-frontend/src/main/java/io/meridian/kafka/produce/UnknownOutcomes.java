// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Tracks the requests of each connection that may have been appended without their producer learning of it.
 *
 * <p>After a final error, an idempotent producer bumps its epoch and renumbers the batches that it still has to resend.
 * A partition would store those twice if it already has them. So no request that was sent behind such a batch may get a
 * final error. Thread-safe.
 */
final class UnknownOutcomes {
    private final Executor afterRetryDelay;
    // By connection: the requests in flight, and those whose producer may not have read their failure yet.
    private final Map<String, List<CompletableFuture<Boolean>>> requests = new ConcurrentHashMap<>();

    /** @param afterRetryDelay runs a task once a client has had the time to learn of a failure */
    UnknownOutcomes(Executor afterRetryDelay) {
        this.afterRetryDelay = afterRetryDelay;
    }

    /** Completes with whether one of the connection's requests so far has an unknown outcome. */
    CompletableFuture<Boolean> isAnyOf(String connection) {
        CompletableFuture<Boolean> isAny = CompletableFuture.completedFuture(false);
        for (CompletableFuture<Boolean> isUnknown : requests.getOrDefault(connection, List.of())) {
            isAny = isAny.thenCombine(isUnknown, Boolean::logicalOr);
        }
        return isAny;
    }

    void add(String connection, CompletableFuture<Boolean> isUnknown) {
        requests.merge(
                connection,
                List.of(isUnknown),
                (earlier, added) ->
                        Stream.concat(earlier.stream(), added.stream()).toList());
        var _ = isUnknown.whenComplete((outcome, _) -> {
            if (Boolean.TRUE.equals(outcome)) {
                afterRetryDelay.execute(() -> remove(connection, isUnknown));
            } else {
                remove(connection, isUnknown);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private void remove(String connection, CompletableFuture<Boolean> request) {
        requests.computeIfPresent(connection, (_, all) -> {
            List<CompletableFuture<Boolean>> left =
                    all.stream().filter(other -> other != request).toList();
            return left.isEmpty() ? null : left;
        });
    }
}
