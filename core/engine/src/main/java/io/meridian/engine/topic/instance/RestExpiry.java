// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.instance;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Removes old receipts, and the consumer instances that no leader runs any more. */
public final class RestExpiry implements TopicExtension {
    /**
     * Limit (topics-rest): Rows of instances, and receipts of produce requests | One per instance; one per node and
     * concurrent request; the database's memory limit with its [overdraft](#memory-of-a-database) | Growth is refused.
     * A row that is not written for {RECEIPT_MILLIS} to {RECEIPT_MILLIS + PERIOD_MILLIS} is removed
     *
     * <p>Longer than a produce is repeated. Changing any of these constants needs a feature level.
     */
    private static final long RECEIPT_MILLIS = 3_600_000;

    private static final long PERIOD_MILLIS = 3_600_000;
    private static final int REMOVALS_PER_RUN = 1_000;

    /** Makes sure that a row that has just been written is examined. */
    static void schedule(TopicState state) {
        if (state.tables().find(RestTables.NEXT_EXPIRY, Key.ROOT).isEmpty()) {
            scheduleAt(state, state.nowMillis() + PERIOD_MILLIS);
        }
    }

    private static void scheduleAt(TopicState state, long millis) {
        state.tables().put(RestTables.NEXT_EXPIRY, Key.ROOT, millis);
        state.maintainBy(millis);
    }

    @Override
    public void expire(TopicState state) {
        Tables tables = state.tables();
        Optional<Long> due = tables.find(RestTables.NEXT_EXPIRY, Key.ROOT);
        long now = state.nowMillis();
        if (due.isEmpty() || due.get() > now) {
            due.ifPresent(state::maintainBy);
            return;
        }
        int removed = remove(tables, RestTables.RECEIPTS, AppendAll.Receipt::savedMillis, now - RECEIPT_MILLIS)
                + remove(
                        tables,
                        RestTables.INSTANCES,
                        ConsumerInstance.Stored::savedMillis,
                        now - InstanceOperations.EXPIRY_MILLIS);
        if (tables.first(RestTables.RECEIPTS, Key.ROOT).isEmpty()
                && tables.first(RestTables.INSTANCES, Key.ROOT).isEmpty()) {
            tables.remove(RestTables.NEXT_EXPIRY, Key.ROOT);
        } else {
            scheduleAt(state, removed >= REMOVALS_PER_RUN ? now : now + PERIOD_MILLIS);
        }
    }

    private static <V> int remove(Tables tables, Table<V> table, ToLongFunction<V> savedMillis, long untilMillis) {
        List<Key> expired = tables.rows(table, Key.ROOT)
                .filter(row -> savedMillis.applyAsLong(row.value()) <= untilMillis)
                .limit(REMOVALS_PER_RUN)
                .map(Tables.Row::key)
                .toList();
        expired.forEach(key -> tables.remove(table, key));
        return expired.size();
    }
}
