// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** {@code $count} and {@code $cardinality}, which is exact. */
final class ValueCount implements Metric {
    private final QueryBudget budget;
    private final ReplyMaps maps;
    private final Function<Hit, List<Bytes>> values;
    private final boolean isDistinct;

    ValueCount(Operand operand, boolean isDistinct) {
        this.budget = operand.budget();
        this.maps = operand.maps();
        this.values = operand.require(Operand::isTerm, "missing").values();
        this.isDistinct = isDistinct;
    }

    @Override
    public List<String> entries() {
        return List.of("value");
    }

    @Override
    public Values start() {
        return new Values() {
            private final Set<Bytes> seen = new HashSet<>();
            private long count;

            @Override
            public void add(Hit hit) {
                for (Bytes value : values.apply(hit)) {
                    if (!isDistinct) {
                        count++;
                    } else if (seen.add(value.copy())) {
                        budget.chargeResults(Aggregations.OBJECT_BYTES + (long) value.length());
                        count++;
                    }
                }
            }

            @Override
            public double valueOf(String entry) {
                return (double) count;
            }

            @Override
            public Reply.Pairs result() {
                return maps.start().count("value", count).build();
            }
        };
    }
}
