// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.util.function.LongConsumer;

/** The output of a range query without GROUPBY: the rows of each series on their own. */
abstract class SeriesRows implements RangeRun.Output {
    private final ReplyLimit limit = new ReplyLimit();

    private final RangeQuery query;
    private long expectedItems;

    SeriesRows(RangeQuery query) {
        this.query = query;
    }

    @Override
    public final ReplyLimit limit() {
        return limit;
    }

    @Override
    public final void expect(SeriesValue series, long rows) {
        expectedItems += rows * (1 + query.aggregators().size());
        Reply.checkItems(expectedItems);
    }

    @Override
    public final void add(Bytes key, SeriesValue series, LongConsumer work) {
        add(key, series, query.reply(work, series, limit));
    }

    abstract void add(Bytes key, SeriesValue series, Reply.Array samples);
}
