// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Reply;
import io.meridian.index.search.Hit;
import io.meridian.index.upstash.aggregation.Aggregations.Bucket;
import io.meridian.index.upstash.filter.Argument;
import java.util.List;
import java.util.function.Function;

/** {@code $range}: a bucket for each given range, in their order. They may overlap. */
final class RangeBuckets implements Aggregation {
    /** Limit (search): Ranges of a {@code $range} | {RANGES_MAX} | Refused */
    private static final int RANGES_MAX = 1_024;

    private final Operand operand;
    private final Aggregations inner;
    private final Function<Hit, double[]> numbers;
    private final List<Range> ranges;
    private final boolean isKeyed;

    /** An open end is infinite. */
    private record Range(String key, double from, double to) {}

    RangeBuckets(Operand operand, Aggregations inner) {
        this.operand = operand.require(Operand::isQuantity, "ranges", "keyed");
        this.inner = inner;
        this.numbers = operand.numbers();
        this.isKeyed = operand.options().flag("keyed", false);
        List<Argument> given = operand.options().require("ranges").elements();
        if (given.size() > RANGES_MAX) {
            throw operand.options().refusal("more than " + RANGES_MAX + " ranges");
        }
        this.ranges = given.stream().map(this::rangeOf).toList();
    }

    private Range rangeOf(Argument range) {
        double from = range.allowing("key", "from", "to")
                .find("from")
                .map(operand::numberOf)
                .orElse(Double.NEGATIVE_INFINITY);
        double to = range.find("to").map(operand::numberOf).orElse(Double.POSITIVE_INFINITY);
        String key = range.find("key").map(Argument::text).orElseGet(() -> textOf(from) + "-" + textOf(to));
        if (from > to || key.length() > Aggregations.NAME_BYTES_MAX) {
            throw range.refusal(from > to ? "'from' is greater than 'to'" : "the key is too long");
        }
        return new Range(key, from, to);
    }

    private String textOf(double bound) {
        return Double.isInfinite(bound) ? "*" : operand.textOf(bound);
    }

    @Override
    public Collector start() {
        List<Bucket> buckets = ranges.stream().map(_ -> inner.newBucket()).toList();
        return new Collector() {
            @Override
            public void add(Hit hit) {
                for (double number : numbers.apply(hit)) {
                    for (int i = 0; i < ranges.size(); i++) {
                        if (number >= ranges.get(i).from && number < ranges.get(i).to) {
                            buckets.get(i).add(hit);
                        }
                    }
                }
            }

            @Override
            public Reply.Pairs result() {
                BucketList all = new BucketList(operand.maps(), isKeyed);
                for (int i = 0; i < ranges.size(); i++) {
                    all.add(ranges.get(i).key, replyOf(ranges.get(i), buckets.get(i)));
                }
                return all.build();
            }
        };
    }

    private Reply replyOf(Range range, Bucket bucket) {
        ReplyMaps.Entries map =
                operand.maps().start().put("key", Reply.Bulk.of(range.key)).count("docCount", bucket.count());
        if (Double.isFinite(range.from)) {
            map.number("from", range.from);
        }
        if (Double.isFinite(range.to)) {
            map.number("to", range.to);
        }
        return bucket.withResults(map);
    }
}
