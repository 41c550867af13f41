// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.search.Best;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** The state of a reducer in one group, which has at least one row. */
interface Accumulator {
    void add(Row row);

    Datum result();

    /** The elements of a list, nothing for a missing value, and any other value itself. */
    private static List<Datum> elementsOf(Datum value) {
        return value instanceof Datum.Many || value.isNull() ? value.items() : List.of(value);
    }

    private static DoubleStream numbersOf(Datum value) {
        return elementsOf(value).stream().flatMapToDouble(element -> element.number().stream());
    }

    /** Counts the rows. */
    final class Count implements Accumulator {
        private double rows;

        @Override
        public void add(Row row) {
            rows++;
        }

        @Override
        public Datum result() {
            return new Datum.Real(rows);
        }
    }

    /** The statistics of the values that are numbers. The deviation follows Welford. */
    final class Moments implements Accumulator {
        private final Bytes property;
        private final ToDoubleFunction<Moments> wanted;
        private long count;
        private double sum;
        private double runningMean;
        private double squares;
        private double min = Double.POSITIVE_INFINITY;
        private double max = Double.NEGATIVE_INFINITY;

        Moments(Bytes property, ToDoubleFunction<Moments> wanted) {
            this.property = property;
            this.wanted = wanted;
        }

        @Override
        public void add(Row row) {
            numbersOf(row.property(property)).forEach(number -> {
                double step = number - runningMean;
                count++;
                runningMean += step / (double) count;
                squares += step * (number - runningMean);
                sum += number;
                min = Math.min(min, number);
                max = Math.max(max, number);
            });
        }

        double sum() {
            return sum;
        }

        double mean() {
            return sum / (double) count;
        }

        double min() {
            return min;
        }

        double max() {
            return max;
        }

        double deviation() {
            return count < 2 ? 0 : Math.sqrt(squares / (double) (count - 1));
        }

        @Override
        public Datum result() {
            return new Datum.Real(wanted.applyAsDouble(this));
        }
    }

    /** The distinct values in ascending order, or their number. */
    final class Distinct implements Accumulator {
        private final Bytes property;
        private final boolean isListed;
        private final QueryBudget budget;
        private final Set<Datum> values = new TreeSet<>();

        Distinct(Bytes property, boolean isListed, QueryBudget budget) {
            this.property = property;
            this.isListed = isListed;
            this.budget = budget;
        }

        @Override
        public void add(Row row) {
            for (Datum value : elementsOf(row.property(property))) {
                if (values.add(value)) {
                    budget.chargeResults(value.memoryBytes());
                }
            }
        }

        @Override
        public Datum result() {
            return isListed ? new Datum.Many(List.copyOf(values)) : new Datum.Real(values.size());
        }
    }

    /** The exact quantile of the numbers, by the nearest rank. */
    final class Quantile implements Accumulator {
        private final Bytes property;
        private final double fraction;
        private final QueryBudget budget;
        private double[] numbers = new double[1];
        private int count;

        Quantile(Bytes property, double fraction, QueryBudget budget) {
            this.property = property;
            this.fraction = fraction;
            this.budget = budget;
        }

        @Override
        public void add(Row row) {
            numbersOf(row.property(property)).forEach(number -> {
                if (count == numbers.length) {
                    budget.chargeResults((long) Double.BYTES * count);
                    numbers = Arrays.copyOf(numbers, 2 * count);
                }
                numbers[count++] = number;
            });
        }

        @Override
        public Datum result() {
            Arrays.sort(numbers, 0, count);
            return new Datum.Real(
                    count == 0 ? Double.NaN : numbers[Math.max(0, (int) Math.ceil(fraction * count) - 1)]);
        }
    }

    /** A uniform sample of the values, from a reservoir. */
    final class Sample implements Accumulator {
        private final Bytes property;
        private final int size;
        private final QueryBudget budget;
        private final List<Datum> kept = new ArrayList<>();
        private long seen;

        Sample(Bytes property, int size, QueryBudget budget) {
            this.property = property;
            this.size = size;
            this.budget = budget;
        }

        @Override
        public void add(Row row) {
            Datum value = row.property(property);
            if (value.isNull()) {
                return;
            }
            long place = ThreadLocalRandom.current().nextLong(++seen);
            if (kept.size() < size) {
                budget.chargeResults(value.memoryBytes());
                kept.add(value);
            } else if (place < size) {
                budget.chargeResults(
                        value.memoryBytes() - kept.set((int) place, value).memoryBytes());
            }
        }

        @Override
        public Datum result() {
            return new Datum.Many(kept);
        }
    }

    /** A result from the values of the first rows in an order. */
    final class Sorted implements Accumulator {
        private final Function<Row, Datum> valueOf;
        private final RowOrder order;
        private final long count;
        private final boolean isDistinct;
        private final Function<List<Datum>, Datum> finish;
        private final Best<RowOrder.Keyed<Datum>> best;
        private long rows;

        Sorted(
                Function<Row, Datum> valueOf,
                RowOrder order,
                long count,
                boolean isDistinct,
                Function<List<Datum>, Datum> finish,
                QueryBudget budget) {
            this.valueOf = valueOf;
            this.order = order;
            this.count = count;
            this.isDistinct = isDistinct;
            this.finish = finish;
            this.best = order.best(isDistinct ? Long.MAX_VALUE : count, budget);
        }

        @Override
        public void add(Row row) {
            Datum value = valueOf.apply(row);
            best.offer(order.keyed(value, value.memoryBytes(), row, rows++));
        }

        @Override
        public Datum result() {
            Set<Datum> seen = new TreeSet<>();
            return finish.apply(best.drain().stream()
                    .map(RowOrder.Keyed::item)
                    .filter(value -> !isDistinct || seen.add(value))
                    .limit(count)
                    .toList());
        }
    }
}
