// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.topic.OpenTransactions;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.Transaction;
import io.meridian.engine.topic.model.Transaction.Owner;
import io.meridian.engine.topic.model.Transaction.Status;
import io.meridian.engine.topic.transaction.TransactionTables.PendingOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The life cycle of a database's transactions. Changing a constant needs a feature level. */
final class Transactions {
    /** Kafka's default of {@code transaction.max.timeout.ms}, and the limit below feature level 4. */
    static final long TIMEOUT_MILLIS_MAX = TimeUnit.MINUTES.toMillis(15);

    /** The highest limit that an operator can set. The frontend enforces the one that is set. */
    static final long LONG_TIMEOUT_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    /** Kafka's default of {@code transactional.id.expiration.ms}. */
    static final long IDLE_MILLIS_MAX = TimeUnit.DAYS.toMillis(7);

    /** As in Kafka, which keeps the highest epoch for fencing. */
    static final int EPOCH_MAX = Short.MAX_VALUE - 1;

    /**
     * Limit (kafka-transactions): Open transactions of a database | {OPEN_MAX} | {@code POLICY_VIOLATION}
     *
     * <p>Also bounds the aborted ranges that overlap one offset.
     */
    static final int OPEN_MAX = 10_000;

    /** What a partition or an offset counts as, besides the offset's group name and metadata. */
    static final int ROW_BYTES = 64;

    /**
     * Limit (kafka-transactions): Partitions and offsets of open transactions | {TRANSACTION_BYTES_MAX} per
     * transaction, and {TOTAL_BYTES_MAX} per database. Each counts {ROW_BYTES}, plus an offset's group name and
     * metadata | {@code POLICY_VIOLATION}
     *
     * <p>Bounds the work of the log entry that ends a transaction.
     */
    static final int TRANSACTION_BYTES_MAX = 1 << 20;

    private static final long TOTAL_BYTES_MAX = 16 << 20;
    /**
     * Limit (maintenance): Maintenance run of a database: transactions | Timeouts until {ABORTED_BYTES_PER_RUN} of
     * transactions are aborted; {TransactionalIds.EXPIRIES_PER_RUN} expired ids; {AbortedRanges.DELETIONS_PER_RUN}
     * deleted ranges | The next run continues
     */
    private static final int ABORTED_BYTES_PER_RUN = 64 << 10;

    private final TopicState state;
    private final TransactionalIds ids;
    private final OpenTransactions partitions;
    private final TransactionOffsets offsets;

    Transactions(TopicState state) {
        this.state = state;
        this.ids = new TransactionalIds(state);
        this.partitions = new OpenTransactions(state);
        this.offsets = new TransactionOffsets(state);
    }

    /** See {@link TransactionOperations.InitTransactions}. */
    ProducerEpoch init(String id, int timeoutMillis, Optional<ProducerEpoch> current) {
        long timeoutMax = state.featureLevel() >= FeatureLevels.LEVEL_4 ? LONG_TIMEOUT_MILLIS_MAX : TIMEOUT_MILLIS_MAX;
        if (timeoutMillis <= 0 || timeoutMillis > timeoutMax) {
            throw TopicError.INVALID_TRANSACTION_TIMEOUT.because(
                    "transaction.timeout.ms must be from 1 to " + timeoutMax);
        }
        Transaction known = ids.find(id).orElse(null);
        if (known == null) {
            state.requireHeadroom();
            return register(assign(id, newProducer(), current, timeoutMillis));
        }
        Owner owner = known.owner();
        if (current.isPresent() && current.equals(owner.previous()) && isOfThisLeaderEpoch(owner)) {
            if (known.hasTimedOut()) {
                saveIdle(id, owner, Status.ABORTED);
                return register(owner.producer());
            }
            return owner.producer();
        }
        if (current.isPresent() && !current.get().equals(owner.producer())) {
            throw TopicError.PRODUCER_FENCED.because("a newer producer has this transactional id");
        }
        return register(fence(id, known, current, timeoutMillis));
    }

    /** A timeout does not call this: the producer may return to its old epoch, whose sequences have begun. */
    private ProducerEpoch register(ProducerEpoch producer) {
        state.producers().register(producer.producerId());
        return producer;
    }

    /** Aborts what is open, and moves on to an epoch that no producer has had. */
    private ProducerEpoch fence(String id, Transaction known, Optional<ProducerEpoch> previous, int timeoutMillis) {
        ProducerEpoch old = known.owner().producer();
        if (known.isOpen()) {
            finish(old, false);
        }
        // A failover or a restore may have lost later epochs of this producer id.
        boolean mayBump = old.epoch() < EPOCH_MAX && isOfThisLeaderEpoch(known.owner());
        ProducerEpoch next = mayBump ? new ProducerEpoch(old.producerId(), old.epoch() + 1) : newProducer();
        return assign(id, next, previous, timeoutMillis);
    }

    private boolean isOfThisLeaderEpoch(Owner owner) {
        return owner.leaderEpoch() == state.totals().epoch();
    }

    private ProducerEpoch newProducer() {
        return new ProducerEpoch(state.producers().nextId(), 0);
    }

    private ProducerEpoch assign(
            String id, ProducerEpoch producer, Optional<ProducerEpoch> previous, int timeoutMillis) {
        saveIdle(id, new Owner(producer, previous, state.totals().epoch(), timeoutMillis), Status.EMPTY);
        return producer;
    }

    private void saveIdle(String id, Owner owner, Status status) {
        ids.save(id, new Transaction(owner, status, 0, state.nowMillis() + IDLE_MILLIS_MAX, 0));
    }

    /** Starts a transaction, unless one is open. */
    Transaction begin(String id, ProducerEpoch producer) {
        Transaction known = ownedBy(id, producer);
        if (known.isOpen()) {
            return known;
        }
        if (ids.totals().open() >= OPEN_MAX) {
            throw TopicError.POLICY_VIOLATION.because("the database already has " + OPEN_MAX + " open transactions");
        }
        Owner owner = known.owner();
        Transaction begun =
                new Transaction(owner, Status.OPEN, state.nextNumber(), state.nowMillis() + owner.timeoutMillis(), 0);
        ids.save(id, begun);
        return begun;
    }

    void addPartitions(String id, ProducerEpoch producer, List<PartitionLog> logs) {
        if (partitions.timedOut(id, producer).isPresent()) {
            // Unlike PRODUCER_FENCED, it makes the producer abort and ask for its new epoch (KIP-360).
            throw TopicError.UNKNOWN_PRODUCER_ID.because("the producer's last transaction has timed out");
        }
        Transaction open = begin(id, producer);
        int growth = 0;
        for (PartitionLog log : logs) {
            growth += partitions.add(producer.producerId(), log) ? ROW_BYTES : 0;
        }
        grow(id, open, growth);
    }

    void addOffset(String id, ProducerEpoch producer, PendingOffset offset) {
        Transaction known = ownedBy(id, producer);
        if (!known.isOpen()) {
            throw TopicError.INVALID_TXN_STATE.because("the producer has no open transaction");
        }
        grow(id, known, offsets.put(producer.producerId(), offset));
    }

    /** The error is not one that producers retry, because they could not abort meanwhile. */
    private void grow(String id, Transaction open, int growth) {
        if (growth == 0) {
            return;
        }
        if (open.bytes() + growth > TRANSACTION_BYTES_MAX) {
            throw TopicError.POLICY_VIOLATION.because("the transaction has too many partitions and offsets");
        }
        if (growth > 0 && (state.isOverdrawn() || ids.totals().bytes() + growth > TOTAL_BYTES_MAX)) {
            throw TopicError.POLICY_VIOLATION.because(
                    state.isOverdrawn()
                            ? "the database is over its memory limit; delete keys or end open transactions"
                            : "the transactions have reached their limit of " + TOTAL_BYTES_MAX
                                    + " bytes; end open transactions");
        }
        ids.save(
                id, new Transaction(open.owner(), Status.OPEN, open.number(), open.dueMillis(), open.bytes() + growth));
    }

    /** Returns whether the transaction was open. Repeating its outcome is not an error. */
    boolean end(String id, ProducerEpoch producer, long number, boolean isCommit) {
        Transaction late = isCommit ? null : partitions.timedOut(id, producer).orElse(null);
        if (late != null) {
            requireNumber(late, number);
            // The producer now knows that the transaction is over. This response cannot give it the new epoch, so it
            // keeps its own, as after any abort.
            Owner owner = late.owner();
            saveIdle(
                    id,
                    new Owner(producer, Optional.empty(), owner.leaderEpoch(), owner.timeoutMillis()),
                    Status.ABORTED);
            return false;
        }
        Transaction known = ownedBy(id, producer);
        Status outcome = isCommit ? Status.COMMITTED : Status.ABORTED;
        if (known.isOpen()) {
            requireNumber(known, number);
            finish(producer, isCommit);
            saveIdle(id, known.owner(), outcome);
        } else if (known.status() != outcome) {
            throw TopicError.INVALID_TXN_STATE.because("the producer has no open transaction");
        }
        return known.isOpen();
    }

    private static void requireNumber(Transaction known, long number) {
        if (known.number() != number) {
            throw TopicError.CONCURRENT_TRANSACTIONS.because("the request may be meant for an earlier transaction");
        }
    }

    private void finish(ProducerEpoch producer, boolean isCommit) {
        partitions.end(producer, isCommit);
        offsets.end(producer.producerId(), isCommit);
    }

    /** Aborts some of the transactions that have timed out, and schedules the maintenance for the next one. */
    void abortTimedOut() {
        for (int bytes = 0; bytes < ABORTED_BYTES_PER_RUN; ) {
            String id = ids.nextTimedOut(TIMEOUT_MILLIS_MAX).orElse(null);
            if (id == null) {
                ids.scheduleFirst(TransactionTables.OPEN_BY_TIMEOUT);
                return;
            }
            Transaction late = ids.find(id).orElseThrow();
            timeOut(id, late);
            bytes += ROW_BYTES + late.bytes();
        }
        state.maintainBy(state.nowMillis());
    }

    /** The new epoch is kept for the same producer, unless a failover may have lost a successor of it. */
    private void timeOut(String id, Transaction late) {
        Owner owner = late.owner();
        if (state.featureLevel() >= FeatureLevels.LEVEL_4 && isOfThisLeaderEpoch(owner)) {
            var _ = fence(id, late, Optional.of(owner.producer()), owner.timeoutMillis());
            Transaction fenced = ids.find(id).orElseThrow();
            ids.save(id, new Transaction(fenced.owner(), Status.ABORTED, late.number(), fenced.dueMillis(), 0));
        } else {
            var _ = fence(id, late, Optional.empty(), owner.timeoutMillis());
        }
    }

    private Transaction ownedBy(String id, ProducerEpoch producer) {
        return partitions.ownedBy(id, producer, TopicError.PRODUCER_FENCED);
    }
}
