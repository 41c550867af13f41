// SPDX-License-Identifier: Apache-2.0
package io.meridian.index;

import io.meridian.engine.index.IndexHost;
import io.meridian.engine.index.IndexRequest;
import io.meridian.index.source.DocumentSource.Prerequisite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The queries that wait for one index to catch up. Thread-safe. */
final class WaitingQueries {
    /** Limit (search): Queries that wait for one index | {WAITING_MAX}; half for embeddings | {@code BUSY} */
    private static final int WAITING_MAX = 1024;

    /** How long a request waits that can also do with an index that is behind. */
    private static final long BRIEF_NANOS = 500_000_000;

    /** Less than the router's deadline for a long read. */
    private static final long LONG_NANOS = 50_000_000_000L;

    private final List<Waiter> all = new ArrayList<>();
    // The number of queries, from the first, that arrived before the last slice was taken.
    private int covered;

    /** A query and its callback. */
    record Waiter(
            IndexRequest request,
            Optional<Prerequisite> prerequisite,
            Consumer<Supplier<IndexHost.Answer>> ready,
            long deadlineNanos) {
        static Waiter of(
                IndexRequest request,
                Optional<Prerequisite> prerequisite,
                Consumer<Supplier<IndexHost.Answer>> ready,
                IndexNode node) {
            long nanos = switch (request.patience()) {
                case UNTIL_TIMEOUT -> node.timeout().toNanos();
                case LONG -> LONG_NANOS;
                case BRIEFLY, OPTIONAL -> BRIEF_NANOS;
            };
            return new Waiter(request, prerequisite, ready, node.nanoTime().getAsLong() + nanos);
        }
    }

    /** Returns false if too many are waiting. */
    synchronized boolean add(Waiter waiter) {
        // Those that wait for something else must leave room for the others.
        return all.size() < (waiter.prerequisite.isPresent() ? WAITING_MAX / 2 : WAITING_MAX) && all.add(waiter);
    }

    synchronized boolean isEmpty() {
        return all.isEmpty();
    }

    /** Call it before a slice is taken. */
    synchronized void cover() {
        covered = all.size();
    }

    /** Removes the queries for which a complete slice is recent enough. */
    synchronized List<Waiter> removeCovered() {
        List<Waiter> removed = List.copyOf(all.subList(0, covered));
        all.subList(0, covered).clear();
        covered = 0;
        return removed;
    }

    synchronized List<Waiter> removeIf(Predicate<Waiter> which) {
        List<Waiter> removed = all.stream().filter(which).toList();
        covered -= (int) all.subList(0, covered).stream().filter(which).count();
        all.removeIf(which);
        assert covered >= 0 && covered <= all.size() : "a slice covers queries that do not wait";
        return removed;
    }
}
