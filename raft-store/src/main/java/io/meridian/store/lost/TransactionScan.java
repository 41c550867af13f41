// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.topic.LostTransactions;
import io.meridian.engine.topic.ReplayBatch;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
import io.meridian.store.lost.Commits.Producer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds how the Kafka transactions of a folder ended. Pass all writes in order to {@link #preview}, and then again to
 * {@link #add}. Not thread-safe.
 */
final class TransactionScan {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionScan.class);

    /**
     * Limit (maintenance): Lost transaction that {@code admin replay-lost} appends | {TRANSACTION_BYTES_MAX}, and
     * {OPEN_BYTES_MAX} for all that were open at once; a batch counts as at least {BATCH_BYTES_MIN} | It is reported,
     * and its records are [exported](../runbooks.md#writes-that-are-held-back)
     *
     * <p>A transaction is replayed in one log entry.
     */
    private static final long TRANSACTION_BYTES_MAX = 16 << 20;

    /** A reader of the folder keeps the batches of all open transactions in memory. */
    private static final long OPEN_BYTES_MAX = 64 << 20;

    /** The least that a batch counts as, which bounds the work of that entry. */
    private static final int BATCH_BYTES_MIN = 256;

    /** A producer's current transaction. */
    private static final class Open {
        // The numbers of the commands with its batches.
        final List<Integer> batches = new ArrayList<>();
        long bytes;
        boolean isTooLarge;
    }

    private record Partition(Producer producer, String topic, int partition) {}

    private final Map<Producer, EndTransaction> firstEnds = new HashMap<>();
    // The producers whose current transaction may have records that are not in the folder.
    private final Set<Producer> begunEarlier = new HashSet<>();
    private final Map<Producer, Open> open = new HashMap<>();
    private final Map<Partition, Long> lastOffsets = new HashMap<>();
    private final BitSet skipped = new BitSet();
    private final Commits commits = Commits.none();
    private long openBytes;
    private int next;

    void preview(LostWrite write) {
        for (Transaction.Queued command : write.commands()) {
            LostTransactions.endIn(command.args())
                    .ifPresent(end -> firstEnds.putIfAbsent(new Producer(write.database(), end.producer()), end));
        }
    }

    /** Whether {@link #begin} has yet to be called. */
    boolean needsState() {
        return !firstEnds.isEmpty();
    }

    /** @param state the old group's before the folder's first write; empty if it is unknown */
    void begin(Optional<GroupState> state) {
        firstEnds.forEach((producer, end) -> {
            if (state.map(known -> mayHaveRecords(known, producer.database(), end))
                    .orElse(true)) {
                begunEarlier.add(producer);
            }
        });
        firstEnds.clear();
    }

    private static boolean mayHaveRecords(GroupState state, int database, EndTransaction end) {
        try {
            return LostTransactions.hasRecords(state.view(database, 0, state.epochMillis(), 0), end);
        } catch (RuntimeException unreadable) {
            LOG.warn("the old replica's open transactions in database {} are unknown", database, unreadable);
            return true;
        }
    }

    void add(LostWrite write, Optional<Outcome> outcome) {
        // Nodes log a topic operation as a single command, whose reply is that of the write.
        Optional<Reply> reply = outcome.map(Outcome::reply);
        for (Transaction.Queued command : write.commands()) {
            Args line = command.args();
            LostTransactions.batchIn(line)
                    .ifPresent(batch -> addBatch(write.database(), batch, line.byteCount(), reply));
            LostTransactions.endIn(line).ifPresent(end -> addEnd(write.database(), end, reply));
            next = Math.incrementExact(next);
        }
    }

    private void addBatch(int database, ReplayBatch batch, int bytes, Optional<Reply> reply) {
        Producer producer = new Producer(database, LostTransactions.producerOf(batch));
        if (reply.isPresent()) {
            // A retry gets the offset of the stored batch.
            Partition partition =
                    new Partition(producer, batch.batch().topic(), batch.batch().partition());
            long offset = LostTransactions.offsetOf(batch, reply.get());
            if (offset <= lastOffsets.getOrDefault(partition, -1L)) {
                skipped.set(next);
                return;
            }
            lastOffsets.put(partition, offset);
        }
        Open own = open.computeIfAbsent(producer, _ -> new Open());
        own.batches.add(next);
        int counted = Math.max(bytes, BATCH_BYTES_MIN);
        own.isTooLarge |= own.bytes + counted > TRANSACTION_BYTES_MAX || openBytes + counted > OPEN_BYTES_MAX;
        if (own.isTooLarge) {
            openBytes -= own.bytes;
            own.bytes = 0;
        } else {
            openBytes += counted;
            own.bytes += counted;
        }
    }

    private void addEnd(int database, EndTransaction end, Optional<Reply> reply) {
        if (reply.filter(Reply.Failure.class::isInstance).isPresent()) {
            return;
        }
        Producer producer = new Producer(database, end.producer());
        Open own = Optional.ofNullable(open.remove(producer)).orElseGet(Open::new);
        openBytes -= own.bytes;
        if (reply.isEmpty()) {
            // The group may have refused this end, so the next batches may belong to the same transaction.
            begunEarlier.add(producer);
            commits.partial().set(next, end.isCommit());
            return;
        }
        boolean isPartial = begunEarlier.remove(producer);
        if (!end.isCommit()) {
            own.batches.forEach(skipped::set);
        } else if (isPartial || own.isTooLarge) {
            commits.partial().set(next);
        } else if (!own.batches.isEmpty()) {
            own.batches.forEach(commits.whole()::set);
            commits.whole().set(next);
        }
    }

    /** Adds the findings: batches that were never committed count as refused. */
    Refusals addTo(Refusals found) {
        BitSet refused = (BitSet) found.refused().clone();
        refused.or(skipped);
        open.values().forEach(own -> own.batches.forEach(refused::set));
        return new Refusals(refused, found.loads(), found.canceled(), commits, found.unknown(), found.whyUnknown());
    }
}
