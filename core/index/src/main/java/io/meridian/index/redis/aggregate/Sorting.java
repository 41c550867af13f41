// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.index.search.Best;

/** A running SORTBY. */
final class Sorting implements Sink {
    private final RowOrder order;
    private final Best<RowOrder.Keyed<Row>> best;
    private final Sink next;
    private long rows;

    Sorting(RowOrder order, Best<RowOrder.Keyed<Row>> best, Sink next) {
        this.order = order;
        this.best = best;
        this.next = next;
    }

    @Override
    public boolean accept(Row row) {
        best.offer(order.keyed(row, row.memoryBytes(), row, rows++));
        return true;
    }

    @Override
    public void flush() {
        for (RowOrder.Keyed<Row> sorted : best.drain()) {
            if (!next.accept(sorted.item())) {
                return;
            }
        }
    }
}
