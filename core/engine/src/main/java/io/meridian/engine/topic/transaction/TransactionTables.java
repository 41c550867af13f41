// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.ordered.Table;
import io.meridian.engine.topic.group.CommittedOffset;
import io.meridian.engine.topic.model.Transaction;

/** The tables of transactions, except {@link Transaction#TABLE} and those that partitions need. */
final class TransactionTables {
    /** Has one row. */
    static final Table<Totals> TOTALS = Table.of(155, Totals.class);

    /** An index of the open transactions: their timeout, and then their transactional id. */
    static final Table<Boolean> OPEN_BY_TIMEOUT = Table.of(156, Boolean.class);

    /** An index of the other transactional ids: their expiry, and then the id. */
    static final Table<Boolean> IDLE_BY_EXPIRY = Table.of(157, Boolean.class);

    /** By producer id, group, topic number and partition. */
    static final Table<PendingOffset> OFFSETS = Table.of(158, PendingOffset.class);

    /** An index of the offsets, with the producer id last. */
    static final Table<Boolean> OFFSETS_BY_GROUP = Table.of(159, Boolean.class);

    /** The number of transactional ids and of open transactions, and the sum of {@link Transaction#bytes}. */
    record Totals(int ids, int open, long bytes) {
        static final Totals NONE = new Totals(0, 0, 0);

        /** Adds a transaction for a sign of 1, and subtracts it for -1. */
        Totals plus(int sign, Transaction transaction) {
            return new Totals(
                    ids + sign, open + (transaction.isOpen() ? sign : 0), bytes + (long) sign * transaction.bytes());
        }
    }

    /** An offset that a transaction will commit. */
    record PendingOffset(String group, long topicNumber, int partition, CommittedOffset offset) {}

    private TransactionTables() {}
}
