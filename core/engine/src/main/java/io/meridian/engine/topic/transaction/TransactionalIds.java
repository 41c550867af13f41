// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Transaction;
import io.meridian.engine.topic.transaction.TransactionTables.Totals;
import java.util.Optional;

/** Stores the rows of transactional ids, with their indexes and totals. Changing a constant needs a feature level. */
final class TransactionalIds {
    /**
     * Limit (kafka-transactions): Transactional ids of a database | {IDS_MAX}; {Transactions.IDLE_MILLIS_MAX} without
     * use | The one that has been idle the longest is dropped
     *
     * <p>Some applications use each id only once.
     */
    static final int IDS_MAX = 50_000;

    private static final int EXPIRIES_PER_RUN = 1_000;

    private final TopicState state;
    private final Tables tables;

    TransactionalIds(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    Totals totals() {
        return tables.find(TransactionTables.TOTALS, Key.ROOT).orElse(Totals.NONE);
    }

    Optional<Transaction> find(String id) {
        return tables.find(Transaction.TABLE, Key.of(id));
    }

    void save(String id, Transaction transaction) {
        remove(id);
        if (totals().ids() >= IDS_MAX) {
            tables.first(TransactionTables.IDLE_BY_EXPIRY, Key.ROOT).ifPresent(oldest -> remove(idOf(oldest)));
        }
        tables.put(Transaction.TABLE, Key.of(id), transaction);
        tables.put(indexOf(transaction), Key.of(transaction.dueMillis()).then(id), true);
        tables.put(TransactionTables.TOTALS, Key.ROOT, totals().plus(1, transaction));
        state.maintainBy(transaction.dueMillis());
    }

    private void remove(String id) {
        find(id).ifPresent(transaction -> {
            tables.remove(Transaction.TABLE, Key.of(id));
            tables.remove(indexOf(transaction), Key.of(transaction.dueMillis()).then(id));
            tables.put(TransactionTables.TOTALS, Key.ROOT, totals().plus(-1, transaction));
        });
    }

    /** Deletes some of the ids that have expired, and schedules the maintenance for the next one. */
    void expire() {
        tables.ascending(TransactionTables.IDLE_BY_EXPIRY, Key.ROOT, Key.of(state.nowMillis() + 1))
                .limit(EXPIRIES_PER_RUN)
                .forEach(row -> remove(idOf(row)));
        scheduleFirst(TransactionTables.IDLE_BY_EXPIRY);
    }

    /** An open transaction whose timeout has passed, or lies so far ahead that the clock must have been set back. */
    Optional<String> nextTimedOut(long timeoutMillisMax) {
        long nowMillis = state.nowMillis();
        Table<Boolean> index = TransactionTables.OPEN_BY_TIMEOUT;
        return tables.ascending(index, Key.ROOT, Key.of(nowMillis + 1))
                .findFirst()
                .or(() -> tables.ascending(index, Key.of(nowMillis + 2 * timeoutMillisMax), Key.ROOT.end())
                        .filter(row -> row.key().firstNumber()
                                >= nowMillis
                                        + 2L
                                                * find(idOf(row))
                                                        .orElseThrow()
                                                        .owner()
                                                        .timeoutMillis())
                        .findFirst())
                .map(TransactionalIds::idOf);
    }

    /** Schedules the maintenance for the first entry of an index. */
    void scheduleFirst(Table<Boolean> index) {
        tables.first(index, Key.ROOT)
                .ifPresent(row -> state.maintainBy(row.key().firstNumber()));
    }

    private static Table<Boolean> indexOf(Transaction transaction) {
        return transaction.isOpen() ? TransactionTables.OPEN_BY_TIMEOUT : TransactionTables.IDLE_BY_EXPIRY;
    }

    private static String idOf(Tables.Row<Boolean> indexed) {
        return indexed.key().afterNumber().firstText();
    }
}
