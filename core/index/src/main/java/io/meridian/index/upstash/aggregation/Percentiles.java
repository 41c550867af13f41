// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Reply;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.upstash.filter.Argument;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.DoubleStream;

/** {@code $percentiles}: exact, and linear between neighbouring values. */
final class Percentiles implements Aggregation {
    private static final List<Double> USUAL = List.of(1.0, 5.0, 25.0, 50.0, 75.0, 95.0, 99.0);

    private final QueryBudget budget;
    private final ReplyMaps maps;
    private final Function<Hit, double[]> numbers;
    private final List<Double> percents;
    private final boolean isKeyed;

    Percentiles(Operand operand) {
        this.budget = operand.budget();
        this.maps = operand.maps();
        this.numbers = operand.require(Operand::isQuantity, "percents", "keyed", "missing")
                .numbers();
        this.isKeyed = operand.options().flag("keyed", true);
        this.percents = operand.options()
                .find("percents")
                .map(given -> given.elements().stream()
                        .map(Percentiles::percentOf)
                        .distinct()
                        .toList())
                .orElse(USUAL);
    }

    private static double percentOf(Argument percent) {
        if (percent.number() < 0 || percent.number() > 100) {
            throw percent.refusal("expected a number from 0 to 100");
        }
        return percent.number();
    }

    @Override
    public Collector start() {
        return new Collector() {
            private final DoubleStream.Builder all = DoubleStream.builder();

            @Override
            public void add(Hit hit) {
                for (double number : numbers.apply(hit)) {
                    // The result needs a second, sorted copy.
                    budget.chargeResults(2 * Double.BYTES);
                    all.add(number);
                }
            }

            @Override
            public Reply.Pairs result() {
                double[] sorted = all.build().toArray();
                Arrays.sort(sorted);
                return maps.start().put("values", valuesOf(sorted)).build();
            }
        };
    }

    private Reply valuesOf(double[] sorted) {
        if (!isKeyed) {
            return new Reply.Array(percents.stream()
                    .<Reply>map(percent -> maps.start()
                            .number("key", percent)
                            .number("value", at(sorted, percent))
                            .build())
                    .toList());
        }
        ReplyMaps.Entries map = maps.start();
        percents.forEach(percent -> map.number(percent.toString(), at(sorted, percent)));
        return map.build();
    }

    private static double at(double[] sorted, double percent) {
        if (sorted.length == 0) {
            return Double.NaN;
        }
        double position = percent * (sorted.length - 1) / 100;
        int below = (int) position;
        return position == below
                ? sorted[below]
                : sorted[below] + (position - below) * (sorted[below + 1] - sorted[below]);
    }
}
