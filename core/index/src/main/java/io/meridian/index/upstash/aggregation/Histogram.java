// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.family.upstashsearch.SearchSchema;
import io.meridian.index.search.Hit;
import io.meridian.index.upstash.aggregation.Aggregations.Bucket;
import io.meridian.index.upstash.filter.Argument;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** {@code $histogram} and {@code $dateHistogram}: buckets of equal width, including empty ones between the others. */
final class Histogram implements Aggregation {
    private static final Pattern DURATION = Pattern.compile("([+-]?\\d{1,9})(ms|s|m|h|d)");
    private static final Map<String, Double> UNIT_MILLIS =
            Map.of("ms", 1.0, "s", 1e3, "m", 6e4, "h", 3.6e6, "d", 8.64e7);

    /** Beyond this, neighbouring buckets would have the same key. */
    private static final double INDEX_MAX = 0x1p52;

    private final Operand operand;
    private final Aggregations inner;
    private final Function<Hit, double[]> numbers;
    private final double interval;
    private final double offset;
    private final int minCount;
    private final boolean isKeyed;
    private final Bounds hard;
    private final Optional<Bounds> extended;

    private record Bounds(double min, double max) {}

    private Histogram(Operand operand, Aggregations inner, double interval, double offset) {
        Argument options = operand.options();
        if (interval <= 0) {
            throw options.refusal("the interval must be positive");
        }
        this.operand = operand;
        this.inner = inner;
        this.numbers = operand.numbers();
        this.interval = interval;
        this.offset = offset;
        this.minCount = options.integer("minDocCount", 0, Integer.MAX_VALUE, 0);
        this.isKeyed = options.flag("keyed", false);
        this.hard =
                options.find("hardBounds").map(this::boundsOf).orElse(new Bounds(-Double.MAX_VALUE, Double.MAX_VALUE));
        this.extended = options.find("extendedBounds").map(this::boundsOf);
        if (extended.filter(bounds -> bounds.min < hard.min || bounds.max > hard.max)
                .isPresent()) {
            throw options.refusal("'extendedBounds' must be within 'hardBounds'");
        }
    }

    static Histogram ofNumbers(Operand operand, Aggregations inner) {
        Argument options = checked(operand, Operand::isQuantity, "interval");
        return new Histogram(operand, inner, options.require("interval").number(), options.number("offset", 0));
    }

    static Histogram ofDates(Operand operand, Aggregations inner) {
        Argument options = checked(operand, SearchSchema.Type.DATE::equals, "fixedInterval");
        return new Histogram(
                operand,
                inner,
                millisOf(options.require("fixedInterval")),
                options.find("offset").map(Histogram::millisOf).orElse(0.0));
    }

    private static Argument checked(Operand operand, Predicate<SearchSchema.Type> isSuitable, String interval) {
        return operand.require(isSuitable, interval, "offset", "minDocCount", "hardBounds", "extendedBounds", "keyed")
                .options();
    }

    private static double millisOf(Argument duration) {
        Matcher parts = DURATION.matcher(duration.text());
        if (!parts.matches()) {
            throw duration.refusal("expected an integer followed by ms, s, m, h or d");
        }
        return Integer.parseInt(parts.group(1)) * Objects.requireNonNull(UNIT_MILLIS.get(parts.group(2)));
    }

    private Bounds boundsOf(Argument given) {
        Bounds bounds = new Bounds(
                operand.numberOf(given.allowing("min", "max").require("min")), operand.numberOf(given.require("max")));
        if (bounds.min > bounds.max) {
            throw given.refusal("'min' is greater than 'max'");
        }
        return bounds;
    }

    private long indexOf(double number) {
        double index = Math.floor((number - offset) / interval);
        if (Math.abs(index) > INDEX_MAX) {
            throw operand.options().refusal("the interval is too small for the value " + Numbers.format(number));
        }
        return (long) index;
    }

    @Override
    public Collector start() {
        NavigableMap<Long, Bucket> buckets = new TreeMap<>();
        return new Collector() {
            @Override
            public void add(Hit hit) {
                for (double number : numbers.apply(hit)) {
                    if (number >= hard.min && number <= hard.max) {
                        bucketAt(buckets, indexOf(number)).add(hit);
                    }
                }
            }

            @Override
            public Reply.Pairs result() {
                if (minCount == 0) {
                    addEmpty(buckets);
                }
                BucketList all = new BucketList(operand.maps(), isKeyed);
                buckets.forEach((index, bucket) -> {
                    double key = (double) index * interval + offset;
                    if (bucket.count() >= minCount) {
                        all.add(Numbers.format(key), replyOf(key, bucket));
                    }
                });
                return all.build();
            }
        };
    }

    private Bucket bucketAt(Map<Long, Bucket> buckets, long index) {
        return buckets.computeIfAbsent(index, _ -> {
            operand.budget().chargeResults(Aggregations.OBJECT_BYTES);
            return inner.newBucket();
        });
    }

    private void addEmpty(NavigableMap<Long, Bucket> buckets) {
        extended.ifPresent(bounds -> Stream.of(bounds.min, bounds.max).forEach(end -> bucketAt(buckets, indexOf(end))));
        if (!buckets.isEmpty()) {
            long first = buckets.firstKey();
            long last = buckets.lastKey();
            Reply.checkItems(4 * (last - first));
            LongStream.range(first, last).forEach(index -> bucketAt(buckets, index));
        }
    }

    private Reply replyOf(double key, Bucket bucket) {
        ReplyMaps.Entries map = operand.maps().start().number("key", key);
        if (operand.field().type() == SearchSchema.Type.DATE) {
            map.put("keyAsString", Reply.Bulk.of(operand.textOf(key)));
        }
        return bucket.withResults(map.count("docCount", bucket.count()));
    }
}
