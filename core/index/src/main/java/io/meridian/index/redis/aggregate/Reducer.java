// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.query.Window;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One REDUCE of a GROUPBY.
 *
 * @param name of the property that it yields
 * @param inputs the properties that it reads
 * @param start creates its state for one group
 */
record Reducer(Bytes name, List<Bytes> inputs, Function<QueryBudget, Accumulator> start) {
    /** Limit (search): Size of a {@code RANDOM_SAMPLE} | {SAMPLE_MAX} | Refused */
    private static final int SAMPLE_MAX = 1_000;

    private enum Kind {
        AVG,
        COLLECT,
        COUNT,
        COUNT_DISTINCT,
        COUNT_DISTINCTISH,
        FIRST_VALUE,
        MAX,
        MIN,
        QUANTILE,
        RANDOM_SAMPLE,
        STDDEV,
        SUM,
        TOLIST
    }

    /** Consumes what follows REDUCE. */
    static Reducer parse(SearchArgs line) {
        Kind kind = line.nextOf(Kind.class);
        List<Bytes> arguments = line.nextList();
        Bytes name = line.take("AS") ? line.next() : defaultName(kind, arguments);
        SearchArgs in = new SearchArgs(arguments, kind.name());
        List<Bytes> inputs = new ArrayList<>();
        Function<QueryBudget, Accumulator> start = parse(kind, in, inputs);
        in.end();
        return new Reducer(name, inputs, start);
    }

    private static Bytes defaultName(Kind kind, List<Bytes> arguments) {
        String listed =
                arguments.stream().map(Fields::withoutAt).map(Bytes::toString).collect(Collectors.joining(","));
        return Bytes.of(Casing.lower("__generated_alias" + kind + listed));
    }

    private static Function<QueryBudget, Accumulator> parse(Kind kind, SearchArgs in, List<Bytes> inputs) {
        Bytes property = kind == Kind.COUNT || kind == Kind.COLLECT ? Bytes.EMPTY : input(in.next(), inputs);
        return switch (kind) {
            case COUNT -> _ -> new Accumulator.Count();
            case SUM -> _ -> new Accumulator.Moments(property, Accumulator.Moments::sum);
            case AVG -> _ -> new Accumulator.Moments(property, Accumulator.Moments::mean);
            case MIN -> _ -> new Accumulator.Moments(property, Accumulator.Moments::min);
            case MAX -> _ -> new Accumulator.Moments(property, Accumulator.Moments::max);
            case STDDEV -> _ -> new Accumulator.Moments(property, Accumulator.Moments::deviation);
            case COUNT_DISTINCT, COUNT_DISTINCTISH -> budget -> new Accumulator.Distinct(property, false, budget);
            case TOLIST -> budget -> new Accumulator.Distinct(property, true, budget);
            case QUANTILE -> {
                double fraction = in.nextNumber(0, 1);
                // Redis takes a resolution here, which an exact quantile does not need.
                var _ = in.hasNext() ? in.nextCount() : 0;
                yield budget -> new Accumulator.Quantile(property, fraction, budget);
            }
            case RANDOM_SAMPLE -> {
                int size = (int) in.nextWithin(0, SAMPLE_MAX);
                yield budget -> new Accumulator.Sample(property, size, budget);
            }
            case FIRST_VALUE -> {
                RowOrder order = in.take("BY")
                        ? new RowOrder(
                                List.of(new RowOrder.By(input(in.next(), inputs), !in.take("ASC") && in.take("DESC"))))
                        : new RowOrder(List.of());
                yield budget ->
                        new Accumulator.Sorted(row -> row.property(property), order, 1, false, List::getFirst, budget);
            }
            case COLLECT -> collect(in, inputs);
        };
    }

    private static Bytes input(Bytes argument, List<Bytes> inputs) {
        inputs.add(Fields.withoutAt(argument));
        Row.checkProperties(inputs.size());
        return inputs.getLast();
    }

    private static Function<QueryBudget, Accumulator> collect(SearchArgs in, List<Bytes> inputs) {
        if (!in.take("FIELDS")) {
            throw in.bad("Expected FIELDS");
        }
        boolean takesAll = in.take("*");
        List<Bytes> names = takesAll
                ? List.of()
                : in.nextList().stream().map(name -> input(name, inputs)).toList();
        boolean isDistinct = in.take("DISTINCT");
        RowOrder order = in.take("SORTBY") ? RowOrder.parse(in.nextPart()) : new RowOrder(List.of());
        inputs.addAll(order.names());
        Window window = in.take("LIMIT") ? Window.parse(in, Long.MAX_VALUE) : new Window(0, Long.MAX_VALUE);
        return budget -> new Accumulator.Sorted(
                row -> row.record(takesAll ? row.names() : names),
                order,
                window.end(),
                isDistinct,
                all -> new Datum.Many(List.copyOf(window.of(all))),
                budget);
    }
}
