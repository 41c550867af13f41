// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.engine.entry.CommandBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The batches that a leader holds back, and which of them a later batch of the same origin must follow.
 *
 * <p>It follows those that have a database in common with it, and passes the others. That keeps the order of every
 * session, whose unanswered commands all belong to one database. Thread-safe; the calls for one origin must not
 * overlap.
 */
final class ParkedBatches {
    /**
     * How many batches may pass a parked one. The deduplication table remembers 4,096 of an origin, and counts all
     * earlier ones as applied.
     */
    private static final int PASSING_MAX = 2_048;

    // Changed under the monitor, which also guards the values.
    private final Map<Long, Origin> origins = new ConcurrentHashMap<>();

    /** @param passed completes once the batch has been passed on */
    private record Parked(long sequence, int attempt, CompletableFuture<?> passed) {}

    private static final class Origin {
        // Oldest first; never empty.
        final SequencedSet<Parked> batches = new LinkedHashSet<>();
        final Map<Integer, CompletableFuture<?>> lastByDatabase = new HashMap<>();
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    }

    /** What must complete before a batch is passed on; usually nothing. */
    List<CompletableFuture<?>> predecessorsOf(CommandBatch batch) {
        return origins.isEmpty() || !origins.containsKey(batch.origin()) ? List.of() : find(batch);
    }

    private synchronized List<CompletableFuture<?>> find(CommandBatch batch) {
        Origin origin = origins.get(batch.origin());
        if (origin == null) {
            return List.of();
        }
        if (!mayPass(batch, origin.batches.getFirst())) {
            return List.of(origin.all);
        }
        List<CompletableFuture<?>> before = new ArrayList<>();
        for (int database : databasesOf(batch)) {
            CompletableFuture<?> last = origin.lastByDatabase.get(database);
            if (last != null) {
                before.add(last);
            }
        }
        return before;
    }

    /** A later attempt or acknowledgement would have the parked batch rejected or skipped. */
    private static boolean mayPass(CommandBatch batch, Parked oldest) {
        return batch.attempt() == oldest.attempt
                && batch.ackedBelow() <= oldest.sequence
                && batch.sequence() - oldest.sequence <= PASSING_MAX;
    }

    private static Set<Integer> databasesOf(CommandBatch batch) {
        return batch.items().stream().map(CommandBatch.Item::database).collect(Collectors.toSet());
    }

    /** Records a batch as parked until the future completes. */
    void add(CommandBatch batch, int attempt, CompletableFuture<?> passed) {
        Parked parked = new Parked(batch.sequence(), attempt, passed);
        Set<Integer> databases = databasesOf(batch);
        synchronized (this) {
            Origin origin = origins.computeIfAbsent(batch.origin(), _ -> new Origin());
            origin.batches.add(parked);
            origin.all = CompletableFuture.allOf(origin.all, passed);
            databases.forEach(database -> origin.lastByDatabase.put(database, passed));
        }
        var _ = passed.whenComplete((_, _) -> remove(batch.origin(), parked, databases));
    }

    private synchronized void remove(long id, Parked parked, Set<Integer> databases) {
        origins.computeIfPresent(id, (_, origin) -> {
            origin.batches.remove(parked);
            databases.forEach(database -> origin.lastByDatabase.remove(database, parked.passed));
            return origin.batches.isEmpty() ? null : origin;
        });
    }
}
