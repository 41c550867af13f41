// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.topic.LostTransactions;
import io.meridian.engine.topic.ReplayBatch;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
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

    private record Producer(int database, ProducerEpoch epoch) {}

    private record Partition(Producer producer, String topic, int partition) {}

    private final Map<Producer, EndTransaction> firstEnds = new HashMap<>();
    // The producers whose current transaction may have records that are not in the folder.
    private final Set<Producer> begunEarlier = new HashSet<>();
    // The numbers of the commands with the batches of each producer's current transaction.
    private final Map<Producer, List<Integer>> open = new HashMap<>();
    private final Map<Partition, Long> lastOffsets = new HashMap<>();
    private final BitSet skipped = new BitSet();
    private final Commits commits = Commits.none();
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
            LostTransactions.batchIn(line).ifPresent(batch -> addBatch(write.database(), batch, reply));
            LostTransactions.endIn(line).ifPresent(end -> addEnd(write.database(), end, reply));
            next = Math.incrementExact(next);
        }
    }

    private void addBatch(int database, ReplayBatch batch, Optional<Reply> reply) {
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
        open.computeIfAbsent(producer, _ -> new ArrayList<>()).add(next);
    }

    private void addEnd(int database, EndTransaction end, Optional<Reply> reply) {
        if (reply.filter(Reply.Failure.class::isInstance).isPresent()) {
            return;
        }
        Producer producer = new Producer(database, end.producer());
        List<Integer> batches = Optional.ofNullable(open.remove(producer)).orElse(List.of());
        if (reply.isEmpty()) {
            // The group may have refused this end, so the next batches may belong to the same transaction.
            begunEarlier.add(producer);
            commits.partial().set(next, end.isCommit());
            return;
        }
        boolean isPartial = begunEarlier.remove(producer);
        if (!end.isCommit()) {
            batches.forEach(skipped::set);
        } else if (isPartial) {
            batches.forEach(commits.partial()::set);
            commits.partial().set(next);
        } else {
            batches.forEach(commits.whole()::set);
        }
    }

    /** Adds the findings: batches that were never committed count as refused. */
    Refusals addTo(Refusals found) {
        BitSet refused = (BitSet) found.refused().clone();
        refused.or(skipped);
        open.values().forEach(batches -> batches.forEach(refused::set));
        return new Refusals(refused, found.loads(), found.canceled(), commits, found.unknown(), found.whyUnknown());
    }
}
