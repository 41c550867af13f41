// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.index.search.Best;
import io.meridian.index.search.Hit;
import io.meridian.index.search.Snapshot;
import io.meridian.index.upstash.field.IndexedField;
import io.meridian.index.upstash.field.Sortable;
import io.meridian.index.upstash.filter.Retrieval;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.lucene.search.Query;
import org.apache.lucene.util.NumericUtils;

/** Finds the page of hits that a SEARCH.QUERY asks for. Equal hits are ordered by id, so that pages do not overlap. */
record Ranking(Snapshot snapshot, QueryOptions options) {
    private static final int RANKED_BYTES = 160;
    private static final Comparator<Ranked> BY_RANK =
            Comparator.comparing(Ranked::isLast).thenComparingLong(Ranked::rank);
    private static final Comparator<Ranked> BEST_FIRST = BY_RANK.thenComparing(Ranked::id);

    /**
     * A hit with its final score.
     *
     * @param isLast whether it lacks the field to sort by
     * @param rank lower is better
     */
    private record Ranked(Hit hit, boolean isLast, long rank, Bytes id) {
        static Ranked byScore(Hit hit, double score) {
            // Extreme boosts and factors can cancel each other, and the addition turns a negative zero into zero.
            double valid = Double.isNaN(score) ? 0 : score + 0.0;
            return new Ranked(hit.withScore(valid), false, ~NumericUtils.doubleToSortableLong(valid), Bytes.EMPTY);
        }

        long memoryBytes() {
            return RANKED_BYTES + (long) id.length();
        }

        Ranked withId(Bytes known) {
            return new Ranked(hit, isLast, rank, known);
        }
    }

    List<Hit> page(Retrieval retrieval) throws IOException {
        Optional<Retrieval.Fusion> fusion = retrieval.fusion();
        List<Ranked> best = fusion.isPresent()
                ? fused(retrieval.retrievers(), fusion.get())
                : best(retrieval.retrievers().getFirst(), options.offset + options.limit);
        return best.stream()
                .skip(options.offset)
                .limit(options.limit)
                .map(Ranked::hit)
                .toList();
    }

    private List<Ranked> best(Retrieval.Retriever retriever, int count) throws IOException {
        Retrieval.Nearest nearest = retriever.nearest().orElse(null);
        if (nearest == null) {
            return best(retriever.query(), count);
        }
        if (options.order != null) {
            throw new CommandException("ERR ORDERBY cannot be used with $ann");
        }
        // A cosine distance lies between 0 and 2.
        return nearest.neighbours().nearest(count, nearest.beam(), retriever.query()).stream()
                .map(hit -> rank(hit.withScore(Math.clamp((float) (1 - hit.score() / 2), 0, 1)))
                        .withId(hit.id()))
                .map(this::charged)
                .sorted(BEST_FIRST)
                .toList();
    }

    private List<Ranked> best(Query query, int count) throws IOException {
        Best<Ranked> best = new Best<>(count, BEST_FIRST, Ranked::memoryBytes, snapshot.budget());
        snapshot.forEach(query, options.order == null, hit -> {
            Ranked ranked = rank(hit);
            // The id is read only for a hit that may be kept.
            if (best.mayKeep(ranked, BY_RANK)) {
                best.offer(ranked.withId(hit.id()));
            }
            return true;
        });
        return best.drain();
    }

    private Ranked charged(Ranked ranked) {
        snapshot.budget().charge(ranked.memoryBytes());
        return ranked;
    }

    private Ranked rank(Hit hit) {
        IndexedField order = options.order;
        if (order == null) {
            return Ranked.byScore(
                    hit, options.scoreFunction == null ? hit.score() : options.scoreFunction.scoreOf(hit));
        }
        List<Bytes> values = order.column(hit);
        if (values.isEmpty()) {
            return new Ranked(hit, true, 0, Bytes.EMPTY);
        }
        Bytes value = options.isAscending ? Collections.min(values) : Collections.max(values);
        long encoded = Sortable.fromBytes(value);
        return new Ranked(
                hit.withScore(order.numberOf(value)), false, options.isAscending ? encoded : ~encoded, Bytes.EMPTY);
    }

    private List<Ranked> fused(List<Retrieval.Retriever> retrievers, Retrieval.Fusion fusion) throws IOException {
        if (options.order != null) {
            throw new CommandException("ERR ORDERBY cannot be used with $rrf");
        }
        int window = fusion.window() == 0 ? options.limit : fusion.window();
        if (options.limit > window) {
            throw new CommandException("ERR LIMIT must not exceed the $rrf window");
        }
        Map<Bytes, Ranked> sums = new HashMap<>();
        for (Retrieval.Retriever retriever : retrievers) {
            double divisor = fusion.rankConstant();
            for (Ranked ranked : best(retriever, window)) {
                divisor++;
                Ranked earlier = sums.get(ranked.id());
                double sum = retriever.weight() / divisor
                        + (earlier == null ? 0 : earlier.hit().score());
                sums.put(ranked.id(), Ranked.byScore(ranked.hit(), sum).withId(ranked.id()));
            }
        }
        return sums.values().stream().sorted(BEST_FIRST).limit(window).toList();
    }
}
