// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.search.Snapshot;
import io.meridian.index.upstash.field.IndexedFields;
import io.meridian.index.upstash.filter.Argument;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.lucene.search.Query;

/** Named operators that run side by side: those of a SEARCH.AGGREGATE, or those in each bucket of one of them. */
public final class Aggregations {
    /** Limit (search): Aggregations side by side | {NAMED_MAX} | Refused */
    private static final int NAMED_MAX = 64;

    /** Limit (search): Name of an aggregation or of a range | {NAME_BYTES_MAX} | Refused */
    static final int NAME_BYTES_MAX = 256;

    /** About the size of a collector, or of an entry of a map. */
    static final int OBJECT_BYTES = 96;

    /** The names that a bucket's reply may have itself. */
    private static final Set<String> RESERVED = Set.of("key", "keyAsString", "docCount", "from", "to");

    private final Map<Bytes, Aggregation> byName = new LinkedHashMap<>();
    private final IndexedFields fields;
    private final QueryBudget budget;
    private final ReplyMaps maps;

    private Aggregations(
            List<Argument> named, boolean isNested, IndexedFields fields, QueryBudget budget, ReplyMaps maps) {
        this.fields = fields;
        this.budget = budget;
        this.maps = maps;
        for (Argument one : named) {
            if (byName.size() == NAMED_MAX) {
                throw one.refusal("more than " + NAMED_MAX + " aggregations");
            }
            if (one.name().length() > NAME_BYTES_MAX || (isNested && RESERVED.contains(one.key()))) {
                throw one.refusal("the name is too long or reserved");
            }
            byName.put(one.name(), parse(one, isNested));
        }
    }

    /** Aggregates the matches of a query. */
    public static Reply run(Bytes text, IndexedFields fields, Snapshot snapshot, Query query) throws IOException {
        QueryBudget budget = snapshot.budget();
        ReplyMaps maps = new ReplyMaps(budget);
        Bucket all = new Aggregations(
                        Argument.parse(text, "aggregations", budget).members(), false, fields, budget, maps)
                .newBucket();
        snapshot.forEach(query, false, hit -> {
            all.add(hit);
            return true;
        });
        return all.withResults(maps.start());
    }

    private Aggregation parse(Argument named, boolean isNested) {
        List<Argument> operators = named.members().stream()
                .filter(member -> !member.key().equals("$aggs"))
                .toList();
        if (operators.size() != 1) {
            throw named.refusal("expected exactly one operator");
        }
        Argument operator = operators.getFirst();
        List<Argument> nested = named.find("$aggs").map(Argument::members).orElse(List.of());
        Aggregations inner = new Aggregations(nested, true, fields, budget, maps);
        return switch (operator.key()) {
            case "$terms" -> new TermBuckets(operandOf(operator), inner);
            case "$range" -> new RangeBuckets(operandOf(operator), inner);
            case "$histogram" -> Histogram.ofNumbers(operandOf(operator), inner);
            case "$dateHistogram" -> Histogram.ofDates(operandOf(operator), inner);
            default -> {
                Aggregation leaf = leaf(operator);
                if (!nested.isEmpty()) {
                    throw operator.refusal("the operator cannot have sub-aggregations");
                }
                if (isNested && leaf instanceof FacetTree) {
                    throw operator.refusal("the operator cannot be used as a sub-aggregation");
                }
                yield leaf;
            }
        };
    }

    private Aggregation leaf(Argument operator) {
        return switch (operator.key()) {
            case "$avg", "$sum", "$min", "$max", "$stats", "$extendedStats" -> new Statistics(operandOf(operator));
            case "$count" -> new ValueCount(operandOf(operator), false);
            case "$cardinality" -> new ValueCount(operandOf(operator), true);
            case "$percentiles" -> new Percentiles(operandOf(operator));
            case "$facet" -> new FacetTree(operandOf(operator));
            default -> throw operator.refusal("unknown aggregation operator");
        };
    }

    private Operand operandOf(Argument operator) {
        return new Operand(fields.named(operator.require("field").bytes()), operator, budget, maps);
    }

    /** Throws unless a path such as "name" or "name.avg" leads to a number in each bucket's results. */
    Function<Bucket, Double> metricAt(String path, Argument position) {
        int dot = byName.containsKey(Bytes.of(path)) ? -1 : path.lastIndexOf('.');
        Bytes name = Bytes.of(dot < 0 ? path : path.substring(0, dot));
        String entry = dot < 0 ? "value" : path.substring(dot + 1);
        if (!(byName.get(name) instanceof Metric metric) || !metric.entries().contains(entry)) {
            throw position.refusal("'order' needs count, key or the name of a metric in $aggs");
        }
        int index = List.copyOf(byName.keySet()).indexOf(name);
        return bucket -> ((Metric.Values) bucket.collectors.get(index)).valueOf(entry);
    }

    Bucket newBucket() {
        budget.chargeResults(OBJECT_BYTES * (1L + byName.size()));
        return new Bucket();
    }

    /** A set of documents, and the state of each operator for them. */
    final class Bucket {
        private final List<Aggregation.Collector> collectors =
                byName.values().stream().map(Aggregation::start).toList();
        private long count;
        private int lastNumber = -1;

        /** Counts a document once, however many of its values lead here. */
        void add(Hit hit) {
            if (hit.number() != lastNumber) {
                lastNumber = hit.number();
                count++;
                budget.checkDeadline();
                collectors.forEach(collector -> collector.add(hit));
            }
        }

        long count() {
            return count;
        }

        /** Completes a map with the results. */
        Reply withResults(ReplyMaps.Entries map) {
            Iterator<Aggregation.Collector> results = collectors.iterator();
            byName.keySet().forEach(name -> map.put(name, results.next().result()));
            return map.build();
        }
    }
}
