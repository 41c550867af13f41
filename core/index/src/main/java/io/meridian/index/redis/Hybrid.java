// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.search.Attribute;
import io.meridian.engine.family.search.QueryContext;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.document.VectorField;
import io.meridian.index.redis.aggregate.Pipeline;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.document.Found;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.redis.query.Matches;
import io.meridian.index.redis.query.QueryOptions;
import io.meridian.index.search.Best;
import io.meridian.index.search.Hit;
import io.meridian.index.search.Neighbours;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.search.Snapshot;
import java.io.IOException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;

/** One run of FT.HYBRID, which joins the best hits of a text query and of a vector, and passes them to a pipeline. */
final class Hybrid {
    private static final int HIT_BYTES = 256;

    private final QueryOptions options;
    private final Pipeline pipeline;
    private final Bytes text;
    private final IndexField field;
    private final Bytes vectorParameter;
    // The names under which the scores are yielded.
    private final Map<Part, Bytes> yielded = new EnumMap<>(Part.class);
    private Bytes filter = Bytes.of("*");
    private int neighbours = 10;
    private int beam;
    private OptionalDouble radius = OptionalDouble.empty();
    private boolean isLinear;
    private int window = 20;
    private double rankConstant = 60;
    private double textWeight = 0.3;
    private double vectorWeight = 0.7;

    private enum Part {
        TEXT,
        VECTOR,
        COMBINED
    }

    /** A document with its score in each part that has found it. */
    private record Candidate(Hit hit, Map<Part, Double> scores) {
        double combined() {
            return scores.getOrDefault(Part.COMBINED, 0.0);
        }
    }

    Hybrid(Fields fields, Args line, QueryContext context) {
        this.options = new QueryOptions(fields, Math.max(2, context.dialect()));
        this.pipeline = new Pipeline(fields, options, context.rowsMax());
        SearchArgs in = SearchArgs.of(line, 2);
        if (!in.take("SEARCH")) {
            throw in.unknown();
        }
        this.text = in.next();
        while (!in.take("VSIM")) {
            if (!takeYield(in, Part.TEXT) && !options.take(in)) {
                throw in.unknown();
            }
        }
        this.field = options.indexed(Fields.withoutAt(in.next()), Attribute.Type.VECTOR);
        this.beam = field.beam();
        this.vectorParameter = in.next();
        takeVectorOptions(in);
        if (in.take("COMBINE")) {
            takeCombination(in);
        }
        while (in.hasNext()) {
            if (!in.take("NOSORT") && !options.take(in) && !pipeline.take(in)) {
                throw in.unknown();
            }
        }
        pipeline.limitByDefault();
    }

    private boolean takeYield(SearchArgs in, Part part) {
        if (!in.take("YIELD_SCORE_AS")) {
            return false;
        }
        yielded.put(part, in.next());
        return true;
    }

    private void takeVectorOptions(SearchArgs in) {
        while (true) {
            if (in.take("KNN")) {
                takeMethod(in.nextPart());
            } else if (in.take("RANGE")) {
                takeMethod(in.nextPart());
                if (radius.isEmpty()) {
                    throw in.bad("Expected RADIUS");
                }
            } else if (in.take("FILTER")) {
                // What follows the filter in its counted form only tunes Redis' execution.
                filter = in.isAtInteger() ? in.nextPart().next() : in.next();
            } else if (in.take("POLICY") || in.take("BATCH_SIZE")) {
                var _ = in.next();
            } else if (!takeYield(in, Part.VECTOR)) {
                return;
            }
        }
    }

    private void takeMethod(SearchArgs in) {
        while (in.hasNext()) {
            if (in.take("K")) {
                neighbours = (int) in.nextWithin(1, Integer.MAX_VALUE);
            } else if (in.take("EF_RUNTIME")) {
                beam = (int) in.nextWithin(1, Integer.MAX_VALUE);
            } else if (in.take("RADIUS")) {
                radius = OptionalDouble.of(in.nextNumber());
            } else if (in.take("EPSILON") || in.take("SHARD_K_RATIO")) {
                var _ = in.nextNumber();
            } else if (!takeYield(in, Part.VECTOR)) {
                throw in.unknown();
            }
        }
    }

    private void takeCombination(SearchArgs line) {
        isLinear = line.take("LINEAR");
        if (!isLinear && !line.take("RRF")) {
            throw line.bad("Expected RRF or LINEAR");
        }
        for (SearchArgs in = line.nextPart(); in.hasNext(); ) {
            if (in.take("WINDOW")) {
                window = (int) in.nextWithin(1, Neighbours.COUNT_MAX);
            } else if (!isLinear && in.take("CONSTANT")) {
                rankConstant = in.nextNumber(0, Integer.MAX_VALUE);
            } else if (isLinear && in.take("ALPHA")) {
                textWeight = in.nextNumber();
            } else if (isLinear && in.take("BETA")) {
                vectorWeight = in.nextNumber();
            } else if (!takeYield(in, Part.COMBINED)) {
                throw in.unknown();
            }
        }
        var _ = takeYield(line, Part.COMBINED);
    }

    Reply reply(Snapshot snapshot) throws IOException {
        Matches matches = withoutKnn(text, snapshot);
        Map<Bytes, Candidate> byKey = new TreeMap<>();
        add(byKey, Part.TEXT, bestOf(matches, snapshot.budget()), textWeight);
        add(byKey, Part.VECTOR, nearest(snapshot), vectorWeight);
        Set<Bytes> given = new HashSet<>(yielded.values());
        given.addAll(List.of(Found.KEY, Pipeline.SCORE));
        Pipeline.Run run = pipeline.start(given, matches, snapshot, false);
        for (Candidate candidate : byKey.values().stream()
                .sorted(Comparator.comparingDouble(Candidate::combined).reversed())
                .toList()) {
            Map<Bytes, Datum> values = new LinkedHashMap<>();
            values.put(Found.KEY, new Datum.Text(candidate.hit.id()));
            values.put(Pipeline.SCORE, new Datum.Real(candidate.combined()));
            yielded.forEach((part, name) -> Optional.ofNullable(candidate.scores.get(part))
                    .ifPresent(score -> values.put(name, new Datum.Real(score))));
            if (!run.accept(candidate.hit, values)) {
                break;
            }
        }
        Reply rows = new Datum.Many(run.finish()).reply();
        return Replies.map(
                "total_results", run.total().orElse(byKey.size()), "results", rows, "warnings", Reply.EMPTY_ARRAY);
    }

    private Matches withoutKnn(Bytes query, Snapshot snapshot) throws IOException {
        Matches matches = new Matches(query, options, snapshot);
        if (matches.isKnn()) {
            throw new CommandException("Vector expressions are not allowed in the queries of FT.HYBRID");
        }
        return matches;
    }

    private List<Hit> bestOf(Matches matches, QueryBudget budget) throws IOException {
        Best<Hit> best = new Best<>(
                window,
                Comparator.comparingDouble(Hit::score).reversed().thenComparing(Hit::id),
                _ -> HIT_BYTES,
                budget);
        matches.forEach(true, hit -> {
            best.offer(hit);
            return true;
        });
        return best.drain();
    }

    /** Each hit's score is a similarity, which is 1 for an equal vector. */
    private List<Hit> nearest(Snapshot snapshot) throws IOException {
        if (!vectorParameter.startsWith(Bytes.of("$"))) {
            throw new CommandException("Invalid vector argument, expected a parameter name starting with $");
        }
        float[] vector = field.vectorOf(options.parameter(vectorParameter.slice(1, vectorParameter.length())));
        boolean isL2 = field.vectors().metric() == VectorField.Metric.L2;
        return new Neighbours(snapshot, field.vectors(), vector)
                        .nearest(
                                radius.isPresent() ? window : Math.min(window, neighbours),
                                beam,
                                withoutKnn(filter, snapshot).filter())
                        .stream()
                        .filter(hit -> hit.score() <= radius.orElse(Double.POSITIVE_INFINITY))
                        .map(hit -> hit.withScore(isL2 ? 1 / (1 + hit.score()) : 1 - hit.score() / 2))
                        .toList();
    }

    private void add(Map<Bytes, Candidate> byKey, Part part, List<Hit> hits, double weight) {
        int rank = 0;
        for (Hit hit : hits) {
            hit.snapshot().checkDeadline();
            rank++;
            Bytes id = hit.id();
            hit.snapshot().budget().charge((long) HIT_BYTES + id.length());
            Candidate candidate = byKey.computeIfAbsent(id, _ -> new Candidate(hit, new EnumMap<>(Part.class)));
            candidate.scores.put(part, hit.score());
            candidate.scores.merge(
                    Part.COMBINED, isLinear ? weight * hit.score() : 1 / (rankConstant + rank), Double::sum);
        }
    }
}
