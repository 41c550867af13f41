// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.index.FrozenSearch;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.Value;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * One search of a collection. Unless it is brief, it runs on a frozen copy without the group's lock, where a graph may
 * suggest candidates in a large namespace. Hits and scores always come from the records themselves.
 */
final class CollectionSearch {
    /**
     * Limit (search): Records of a namespace that are searched exactly | {EXACT_MAX}, and any number in a transaction
     * or script, or while its graph is built | A graph suggests the hits
     */
    private static final Threshold EXACT_MAX = new Threshold("records searched exactly", 2_000, 16);

    /** A search leaves the lock rather than work more than this, which takes a few milliseconds. */
    private static final Threshold LOCKED_UNITS_MAX = new Threshold("vector work under the lock", 50_000, 100);

    /** The graph is asked again for this many times as many candidates while too few match. */
    private static final int WIDENING = 8;

    /** A candidate from the graph costs about as much as scanning this many records. */
    private static final int CANDIDATE_COST = 16;

    private static final int CANDIDATES_MAX = 10_000;

    /** The beam that stands for an exact search. */
    static final int EXACT = -1;

    /** A hit in its queue and in the reply, which shares the bytes of its record. */
    private static final int HIT_BYTES = 400;

    private final LongConsumer work;
    private final LongConsumer memory;
    private final FrozenSearch.Graph graph;
    private final int beam;

    private CollectionSearch(LongConsumer work, LongConsumer memory, FrozenSearch.Graph graph, int beam) {
        this.memory = memory;
        this.work = work;
        this.graph = graph;
        this.beam = beam;
    }

    /**
     * Runs the rest of a query now, or defers it.
     *
     * @param beam {@link #EXACT}, 0 for the default, or the candidates that a graph examines
     */
    static <V extends VectorCollection> Reply run(
            KeyspaceView keys,
            Bytes key,
            V collection,
            Bytes namespace,
            int beam,
            BiFunction<V, CollectionSearch, Reply> rest) {
        boolean isSmall = collection.recordsOf(namespace).size() <= EXACT_MAX.get();
        if (isSmall || !keys.mayDefer()) {
            long unitsMax = keys.mayDefer() ? keys.workUnits() + LOCKED_UNITS_MAX.get() : Long.MAX_VALUE;
            LongConsumer work = units -> {
                keys.chargeWork(units);
                if (keys.workUnits() > unitsMax) {
                    throw new NotBriefException();
                }
            };
            try {
                return rest.apply(collection, new CollectionSearch(work, _ -> {}, FrozenSearch.Graph.NONE, beam));
            } catch (NotBriefException _) {
                // It starts again below.
            }
        }
        @SuppressWarnings("unchecked") // A frozen copy has the type of its original.
        V frozen = (V) collection.frozen();
        // An index would keep the records of a cold collection in memory.
        boolean usesGraph = !isSmall && beam != EXACT && keys.stored().resident(key) != null;
        FrozenSearch deferred = new FrozenSearch() {
            @Override
            public boolean usesGraph() {
                return usesGraph;
            }

            @Override
            public Reply run(Graph graph, Runnable deadline, LongConsumer memory) {
                return rest.apply(frozen, new CollectionSearch(new Timed(deadline), memory, graph, beam));
            }
        };
        return IndexRequest.defer(
                keys,
                IndexedRecords.definitionOf(key, collection, namespace),
                new Args(),
                deferred,
                IndexRequest.Wait.OPTIONAL);
    }

    private static final class NotBriefException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotBriefException() {
            super(null, null, false, false);
        }
    }

    /** Checks a deadline about every millisecond of work. */
    private static final class Timed implements LongConsumer {
        private static final long UNITS_PER_CHECK = 10_000;

        private final Runnable deadline;
        private long unchecked;

        Timed(Runnable deadline) {
            this.deadline = deadline;
        }

        @Override
        public void accept(long units) {
            unchecked += units;
            if (unchecked >= UNITS_PER_CHECK) {
                unchecked = 0;
                deadline.run();
            }
        }
    }

    /** Whether a deadline limits its work, and it holds no lock. */
    boolean isDeferred() {
        return work instanceof Timed;
    }

    void charge(long units) {
        work.accept(units);
    }

    /**
     * The nearest records among those that match, best first, and of equal ones the lowest id first. There are {@code
     * count} of them if that many match.
     *
     * @param matches is asked only about records that would be among the nearest so far
     */
    List<Hit> nearest(VectorCollection collection, Bytes namespace, Bytes query, long count, Predicate<Hit> matches) {
        Rows among = collection.recordsOf(namespace);
        int most = (int) Math.min(count, among.size());
        Reply.checkItems(most);
        memory.accept((long) HIT_BYTES * most);
        int vectorBytes = collection.vectorBytes();
        int candidatesMax =
                graph.equals(FrozenSearch.Graph.NONE) ? 0 : Math.min(CANDIDATES_MAX, among.size() / CANDIDATE_COST);
        for (int wanted = 2 * most; wanted > 0 && wanted <= candidatesMax; wanted *= WIDENING) {
            BestHits best = new BestHits(most, matches);
            graph.near(collection.decode(query), wanted, beam).stream()
                    .sorted()
                    .forEach(id -> among.find(id)
                            .ifPresent(record -> best.offer(id, collection.score(query, record), record, vectorBytes)));
            List<Hit> hits = best.sorted();
            if (hits.size() == most) {
                return hits;
            }
        }
        long recordUnits = 2L + vectorBytes / Value.BYTES_PER_WORK_UNIT;
        // A work limit refuses the scan before it starts, but a deadline must be checked during it.
        long unitsDuring = isDeferred() ? recordUnits : 0;
        charge(among.size() * (recordUnits - unitsDuring) + 8L * most);
        BestHits best = new BestHits(most, matches);
        among.forEach((id, record) -> {
            charge(unitsDuring);
            best.offer(id, collection.score(query, record), record, vectorBytes);
        });
        return best.sorted();
    }
}
