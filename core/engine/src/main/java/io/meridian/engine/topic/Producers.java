// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.model.BegunSequences;
import io.meridian.engine.topic.model.Producer;
import io.meridian.engine.topic.model.ProducerHistory;
import io.meridian.engine.topic.model.TopicError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The sequence numbers of idempotent producers, by which a partition recognizes a resent batch.
 *
 * <p>A partition that does not know a producer requires sequence 0 if the producer's {@link BegunSequences} prove that
 * this is its first batch there. Otherwise it accepts any sequence, as Kafka does (KIP-360): it may have forgotten the
 * producer, and some clients treat a refusal of their oldest batch as fatal. The frontend's {@code FirstBatches} then
 * still orders the batches that reach one node.
 */
public final class Producers {
    /** The precision of a producer's age. Changing any of these constants needs a feature level. */
    static final long PERIOD_MILLIS = 60_000;

    /** A day, like Kafka's {@code producer.id.expiration.ms}. */
    private static final long EXPIRY_PERIODS = 24 * 60;

    /** Each call of a serverless function may be a new producer, so the oldest rows make room for new ones. */
    private static final int ROWS_MAX = 100_000;

    private static final int EXPIRIES_PER_RUN = 1_000;

    /**
     * Limit (kafka): Idempotent producers of a database whose first batches are checked | {BEGUN_ROWS_MAX} | Those that
     * have been idle longest may begin at any sequence, as in Kafka
     */
    private static final int BEGUN_ROWS_MAX = 10_000;

    /** A kind of row. Each has its own limit, so that new producer ids never evict the rows that recognize retries. */
    private record Pool(Table<?> rows, Table<Boolean> byAge, int rowsMax) {}

    private static final Pool RECENT = new Pool(TopicTables.PRODUCERS, TopicTables.PRODUCERS_BY_AGE, ROWS_MAX);
    private static final Pool BEGUN =
            new Pool(TopicTables.BEGUN_SEQUENCES, TopicTables.BEGUN_SEQUENCES_BY_AGE, BEGUN_ROWS_MAX);

    private final TopicState state;
    private final Tables tables;

    Producers(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    /** A new producer id. It is random, so that a failover or a restore does not repeat one. */
    public long nextId() {
        return state.nonceOf(state.nextNumber());
    }

    /** Starts recording the sequences of a producer that has just got its id, or an epoch that fences all others. */
    public void register(long producerId) {
        if (state.featureLevel() >= FeatureLevels.LEVEL_5 && !state.isOverdrawn()) {
            Key key = keyOf(producerId);
            age(BEGUN, key, tables.find(TopicTables.BEGUN_SEQUENCES, key).map(BegunSequences::period));
            tables.put(
                    TopicTables.BEGUN_SEQUENCES,
                    key,
                    new BegunSequences(state.totals().epoch(), period(), List.of()));
        }
    }

    /** Checks a batch's epoch and sequence. Returns the stored batch if it is a duplicate. */
    Optional<Producer.Batch> check(PartitionLog log, BatchHeader batch) {
        Producer known = find(log, batch.producerId()).orElse(null);
        if (known == null) {
            state.requireHeadroom();
            if (batch.baseSequence() != 0 && isFirstOfSequence(log, batch)) {
                throw outOfOrder(batch, 0);
            }
            return Optional.empty();
        }
        if (batch.producerEpoch() < known.epoch()) {
            throw TopicError.INVALID_PRODUCER_EPOCH.because("epoch " + batch.producerEpoch() + " of producer "
                    + batch.producerId() + " is older than " + known.epoch());
        }
        List<Producer.Batch> recent = recentOf(known, batch);
        Optional<Producer.Batch> duplicate = findIn(recent, batch.baseSequence(), batch.lastSequence());
        int expected = recent.isEmpty() ? 0 : (recent.getLast().lastSequence() + 1) & Integer.MAX_VALUE;
        if (duplicate.isEmpty() && batch.baseSequence() != expected) {
            throw outOfOrder(batch, expected);
        }
        return duplicate;
    }

    Optional<Producer> find(PartitionLog log, long producerId) {
        return tables.find(TopicTables.PRODUCERS, log.key().then(producerId));
    }

    static Optional<Producer.Batch> findIn(List<Producer.Batch> recent, int firstSequence, int lastSequence) {
        return recent.stream()
                .filter(each -> each.firstSequence() == firstSequence && each.lastSequence() == lastSequence)
                .findFirst();
    }

    private boolean isFirstOfSequence(PartitionLog log, BatchHeader batch) {
        return tables.find(TopicTables.BEGUN_SEQUENCES, keyOf(batch.producerId()))
                .filter(begun ->
                        !begun.mayInclude(hashOf(log, batch), state.totals().epoch()))
                .isPresent();
    }

    private static CommandException outOfOrder(BatchHeader batch, int expected) {
        return TopicError.OUT_OF_ORDER_SEQUENCE_NUMBER.because("producer " + batch.producerId() + " sent sequence "
                + batch.baseSequence() + " instead of " + expected);
    }

    /** Records a batch that has been appended. */
    void record(PartitionLog log, Append.Batch sent, BatchHeader batch) {
        Key key = keyOf(log, batch);
        Producer known = tables.find(TopicTables.PRODUCERS, key).orElse(null);
        List<Producer.Batch> recent = new ArrayList<>(known == null ? List.of() : recentOf(known, batch));
        if (recent.size() == Producer.RECENT_MAX) {
            recent.removeFirst();
        }
        recent.add(new Producer.Batch(
                batch.baseSequence(), batch.lastSequence(), batch.baseOffset(), batch.maxTimestamp()));
        age(RECENT, key, Optional.ofNullable(known).map(Producer::period));
        if (known == null || known.period() != period() || known.epoch() != batch.producerEpoch()) {
            recordSequence(log, batch);
        }
        // Transactional batches are never replayed.
        ProducerHistory history = batch.isTransactional()
                ? ProducerHistory.NONE
                : (known == null ? ProducerHistory.NONE : known.history()).with(sent.bytes(), sent.minTimestamp());
        tables.put(TopicTables.PRODUCERS, key, new Producer(batch.producerEpoch(), recent, period(), history));
    }

    private void recordSequence(PartitionLog log, BatchHeader batch) {
        Key key = keyOf(batch.producerId());
        tables.find(TopicTables.BEGUN_SEQUENCES, key).ifPresent(begun -> {
            BegunSequences next = begun.with(hashOf(log, batch), period());
            if (!next.equals(begun)) {
                age(BEGUN, key, Optional.of(begun.period()));
                tables.put(TopicTables.BEGUN_SEQUENCES, key, next);
            }
        });
    }

    /**
     * Indexes a row under the current period.
     *
     * @param indexed its period so far; empty for a new row
     */
    private void age(Pool pool, Key key, Optional<Long> indexed) {
        if (indexed.isEmpty()) {
            makeRoom(pool);
            state.maintainBy(expiryOf(period()));
        } else if (indexed.get() == period()) {
            return;
        } else {
            tables.remove(pool.byAge(), Key.of(indexed.get()).then(key));
        }
        tables.put(pool.byAge(), Key.of(period()).then(key), true);
    }

    private long period() {
        return state.nowMillis() / PERIOD_MILLIS;
    }

    ProducerHistory historyOf(PartitionLog log, BatchHeader batch) {
        return tables.find(TopicTables.PRODUCERS, keyOf(log, batch))
                .map(Producer::history)
                .orElse(ProducerHistory.NONE);
    }

    /** Replaces the history of a producer that the partition knows. */
    void saveHistory(PartitionLog log, BatchHeader batch, ProducerHistory history) {
        Key key = keyOf(log, batch);
        Producer known = tables.get(TopicTables.PRODUCERS, key);
        tables.put(TopicTables.PRODUCERS, key, new Producer(known.epoch(), known.recent(), known.period(), history));
    }

    /** Whether the row of a batch's producer may have expired, or have been evicted, since the batch was created. */
    boolean mayHaveForgotten(BatchHeader batch) {
        return state.totals().producers() >= ROWS_MAX
                || batch.maxTimestamp() <= state.nowMillis() - EXPIRY_PERIODS * PERIOD_MILLIS;
    }

    /** Forgets producers that have not written for a day. */
    public void expire() {
        for (Pool pool : List.of(RECENT, BEGUN)) {
            oldest(pool)
                    .limit(EXPIRIES_PER_RUN)
                    .takeWhile(aged -> expiryOf(aged.firstNumber()) <= state.nowMillis())
                    .forEach(aged -> forget(pool, aged));
            oldest(pool).findFirst().ifPresent(aged -> state.maintainBy(expiryOf(aged.firstNumber())));
        }
    }

    /** Visits the producers that a partition remembers, with their ids. */
    public void forEachOf(PartitionLog log, BiConsumer<Long, Producer> action) {
        tables.rows(TopicTables.PRODUCERS, log.key())
                .forEach(row ->
                        action.accept(row.key().afterNumber().afterNumber().firstNumber(), row.value()));
    }

    private void makeRoom(Pool pool) {
        if (countOf(pool) >= pool.rowsMax()) {
            oldest(pool).findFirst().ifPresent(aged -> forget(pool, aged));
        }
        addToCount(pool, 1);
    }

    private Stream<Key> oldest(Pool pool) {
        return tables.rows(pool.byAge(), Key.ROOT).map(Tables.Row::key);
    }

    private void forget(Pool pool, Key aged) {
        tables.remove(pool.byAge(), aged);
        tables.remove(pool.rows(), aged.afterNumber());
        addToCount(pool, -1);
    }

    private long countOf(Pool pool) {
        return pool.equals(RECENT)
                ? state.totals().producers()
                : tables.find(TopicTables.BEGUN_SEQUENCES_COUNT, Key.ROOT).orElse(0L);
    }

    private void addToCount(Pool pool, int more) {
        long count = countOf(pool) + more;
        if (pool.equals(RECENT)) {
            state.changeTotals(totals -> totals.plusProducers(more));
        } else if (count == 0) {
            tables.remove(TopicTables.BEGUN_SEQUENCES_COUNT, Key.ROOT);
        } else {
            tables.put(TopicTables.BEGUN_SEQUENCES_COUNT, Key.ROOT, count);
        }
    }

    /** A new epoch starts its sequence again. */
    private static List<Producer.Batch> recentOf(Producer known, BatchHeader batch) {
        return batch.producerEpoch() == known.epoch() ? known.recent() : List.of();
    }

    private static long expiryOf(long period) {
        return (period + 1 + EXPIRY_PERIODS) * PERIOD_MILLIS;
    }

    private static int hashOf(PartitionLog log, BatchHeader batch) {
        return BegunSequences.hashOf(log.topic().name(), log.index(), batch.producerEpoch());
    }

    private static Key keyOf(long producerId) {
        return Key.of(producerId);
    }

    private static Key keyOf(PartitionLog log, BatchHeader batch) {
        return log.key().then(batch.producerId());
    }
}
