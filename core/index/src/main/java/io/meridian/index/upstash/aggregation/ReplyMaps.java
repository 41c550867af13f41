// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash.aggregation;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.List;

/** Builds the maps in the reply of one SEARCH.AGGREGATE, within the limits of a reply. */
final class ReplyMaps {
    private final QueryBudget budget;
    private long items;

    ReplyMaps(QueryBudget budget) {
        this.budget = budget;
    }

    /** Starts a map of the reply. */
    Entries start() {
        return new Entries();
    }

    /** A map of the reply, in the order of its entries. */
    final class Entries {
        private final List<Reply> all = new ArrayList<>();

        Entries put(Bytes name, Reply value) {
            items += 2;
            Reply.checkItems(items);
            budget.charge(Aggregations.OBJECT_BYTES);
            all.add(new Reply.Bulk(name));
            all.add(value);
            return this;
        }

        Entries put(String name, Reply value) {
            return put(Bytes.of(name), value);
        }

        Entries count(String name, long count) {
            return put(name, Reply.Int.of(count));
        }

        /** NaN, which stands for a number that is not defined, becomes null. */
        Entries number(String name, double number) {
            return put(name, Double.isNaN(number) ? Reply.NIL : new Reply.Real(number));
        }

        Reply.Pairs build() {
            return new Reply.Pairs(all);
        }
    }
}
