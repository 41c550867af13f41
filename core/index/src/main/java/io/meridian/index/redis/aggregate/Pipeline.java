// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.engine.family.search.expression.Expression;
import io.meridian.engine.family.search.expression.ExpressionParser;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.query.Matches;
import io.meridian.index.redis.query.QueryOptions;
import io.meridian.index.redis.query.Window;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.search.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The loads and steps of one command, which turn hits into rows. */
public final class Pipeline {
    /** The property with a document's score. */
    public static final Bytes SCORE = Bytes.of("__score");

    /** Limit (search): Steps of an aggregation | {STEPS_MAX} | Refused */
    private static final int STEPS_MAX = 128;

    /** A row, a name or a value in the reply, which shares their texts. */
    private static final int REPLY_BYTES = 48;

    private static final int OPERAND_BYTES = 128;
    private static final int EXPRESSION_BYTES_MAX = 64 << 10;

    private final QueryOptions options;
    private final Properties properties;
    private final long rowsMax;
    private final List<Step> steps = new ArrayList<>();

    /** @param rowsMax the largest end of a LIMIT */
    public Pipeline(Fields fields, QueryOptions options, long rowsMax) {
        this.options = options;
        this.properties = new Properties(fields, options);
        this.rowsMax = rowsMax;
    }

    /** Consumes the next option if it is LOAD or a step. */
    public boolean take(SearchArgs in) {
        if (in.take("LOAD")) {
            if (steps.stream().anyMatch(Step.Group.class::isInstance)) {
                throw new CommandException("LOAD cannot be applied after projectors or reducers");
            }
            properties.takeLoad(in);
            return true;
        }
        Optional<Step> next = Step.take(in, rowsMax);
        next.ifPresent(step -> {
            if (steps.size() == STEPS_MAX) {
                throw CommandException.limit("ERR an aggregation can have at most " + STEPS_MAX + " steps");
            }
            // As in Redis, a LIMIT directly before a SORTBY applies to the sorted rows.
            boolean goesFirst = step instanceof Step.Sort
                    && !steps.isEmpty()
                    && steps.getLast() instanceof Step.Limit
                    && !(steps.size() > 1 && steps.get(steps.size() - 2) instanceof Step.Sort);
            steps.add(steps.size() - (goesFirst ? 1 : 0), step);
        });
        return next.isPresent();
    }

    /** Ends the pipeline with the default LIMIT unless it has one. */
    public void limitByDefault() {
        if (steps.stream().noneMatch(Step.Limit.class::isInstance)) {
            steps.add(new Step.Limit(Window.DEFAULT));
        }
    }

    /**
     * Checks the steps, and connects them. Call it once.
     *
     * @param given the properties that come with the hits
     * @param returnsAll whether a final SORTBY without MAX or LIMIT keeps all rows, and not the first ten
     */
    public Run start(Set<Bytes> given, Matches matches, Snapshot snapshot, boolean returnsAll) {
        properties.add(given);
        return new Run(matches, snapshot, returnsAll);
    }

    /** A pipeline that is receiving hits. */
    public final class Run {
        private final Matches matches;
        private final Snapshot snapshot;
        private final boolean returnsAll;
        private final QueryBudget budget;
        private final LongConsumer passing;
        private final List<Datum> rows = new ArrayList<>();
        private final List<Sink> sinks = new ArrayList<>();
        // The last step that decides the total; negative if the hits do.
        private int countedStep = -1;
        private long total;

        private Run(Matches matches, Snapshot snapshot, boolean returnsAll) {
            this.matches = matches;
            this.snapshot = snapshot;
            this.returnsAll = returnsAll;
            this.budget = snapshot.budget();
            this.passing = budget.newPeak();
            for (int i = 0; i < steps.size(); i++) {
                if (steps.get(i) instanceof Step.Group || steps.get(i) instanceof Step.Filter) {
                    countedStep = i;
                }
                sinks.add(sinkOf(i));
            }
            sinks.add(row -> {
                Datum record = row.record(row.names());
                budget.chargeResults(record.memoryBytes());
                budget.charge(REPLY_BYTES * (2L + record.items().size()));
                return rows.add(record);
            });
        }

        /** Passes a row from a step to the next. The counted step never stops early, so that the total is exact. */
        private boolean pass(int from, Row row) {
            snapshot.checkDeadline();
            total += from == countedStep ? 1 : 0;
            return sinks.get(from + 1).accept(row) || from == countedStep;
        }

        private Sink sinkOf(int index) {
            Sink next = row -> pass(index, row);
            return switch (steps.get(index)) {
                case Step.Apply(Bytes text, Bytes name) -> {
                    Expression expression = parse(text);
                    properties.add(List.of(name));
                    yield row -> {
                        row.put(name, expression.on(row));
                        return next.accept(row);
                    };
                }
                case Step.Filter(Bytes text) -> {
                    Expression test = parse(text);
                    yield row -> !test.on(row).isTrue() || next.accept(row);
                }
                case Step.Group(List<Bytes> keys, List<Reducer> reducers) -> {
                    keys.forEach(properties::require);
                    reducers.forEach(reducer -> reducer.inputs().forEach(properties::require));
                    properties.regroup(
                            Stream.concat(keys.stream(), reducers.stream().map(Reducer::name))
                                    .toList());
                    yield new Grouping(keys, reducers, budget, next);
                }
                case Step.Sort(RowOrder order, long max) -> {
                    order.names().forEach(properties::require);
                    yield new Sorting(order, order.best(keptBy(index, max), budget), next);
                }
                case Step.Limit(Window window) -> {
                    long[] seen = {0};
                    yield row -> seen[0]++ < window.offset() || (seen[0] <= window.end() && next.accept(row));
                }
            };
        }

        private Expression parse(Bytes text) {
            budget.charge(Math.min(EXPRESSION_BYTES_MAX, (long) text.length() * OPERAND_BYTES));
            return ExpressionParser.parse(text, options.parameters(), properties::requireLoaded);
        }

        /** How many rows a SORTBY must keep. */
        private long keptBy(int index, long max) {
            long most = max > 0 ? max : Long.MAX_VALUE;
            for (Step later : steps.subList(index + 1, steps.size())) {
                if (later instanceof Step.Limit(Window window)) {
                    return Math.min(most, window.end());
                } else if (!(later instanceof Step.Apply)) {
                    return most;
                }
            }
            return max > 0 || returnsAll ? most : Window.DEFAULT.count();
        }

        /** Adds a hit with its given properties; returns whether further hits are wanted. */
        public boolean accept(Hit hit, Map<Bytes, Datum> given) {
            Row row = new Row(hit, matches, passing);
            given.forEach(row::put);
            properties.fill(row, hit);
            return sinks.getFirst().accept(row);
        }

        /** The resulting rows, each as a record. */
        public List<Datum> finish() {
            sinks.forEach(Sink::flush);
            return rows;
        }

        /** The rows that the last GROUPBY or FILTER has yielded; empty if there is none. */
        public OptionalLong total() {
            return countedStep < 0 ? OptionalLong.empty() : OptionalLong.of(total);
        }
    }
}
