// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.EntryContext;
import io.meridian.engine.command.Replay;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.topic.LostTransactions;
import io.meridian.engine.topic.model.ProducerEpoch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The commands of a folder that belong to committed Kafka transactions, numbered as in {@link Refusals}.
 *
 * @param whole the batches and the ends of the transactions that one command can replay
 * @param partial the ends of the others, which may have earlier records or are too large
 */
record Commits(BitSet whole, BitSet partial) {
    /** A transactional producer of a database. */
    record Producer(int database, ProducerEpoch epoch) {}

    static Commits none() {
        return new Commits(new BitSet(), new BitSet());
    }

    Joiner joiner() {
        return new Joiner();
    }

    /** Moves the batches of each whole transaction into the write that commits it. Pass it all writes in order. */
    final class Joiner {
        // TransactionScan bounds their size.
        private final Map<Producer, List<Args>> open = new HashMap<>();

        /**
         * @param first the number of the logged write's first command
         * @param rest that write without its refused commands
         */
        LostWrite apply(LostWrite logged, int first, LostWrite rest) {
            List<Transaction.Queued> commands = logged.commands();
            if (!partial.get(first, first + commands.size()).isEmpty()) {
                return rest.finding(Replay.MANUAL).asCommit();
            }
            BitSet own = whole.get(first, first + commands.size());
            if (own.isEmpty()) {
                return rest;
            }
            // An end is the only command of its write.
            var end = LostTransactions.endIn(commands.getFirst().args());
            if (end.isPresent()) {
                return joined(rest, new Producer(logged.database(), end.get().producer()));
            }
            List<Transaction.Step> others = new ArrayList<>(rest.commands());
            for (Transaction.Queued batch : own.stream().mapToObj(commands::get).toList()) {
                ProducerEpoch epoch = LostTransactions.producerOf(
                        LostTransactions.batchIn(batch.args()).orElseThrow());
                open.computeIfAbsent(new Producer(logged.database(), epoch), _ -> new ArrayList<>())
                        .add(batch.args());
                others.remove(batch);
            }
            return rest.with(others).finding(others.isEmpty() ? Replay.IGNORED : Replay.REPLAYED);
        }

        private LostWrite joined(LostWrite end, Producer producer) {
            LostWrite.Id id = end.id();
            long nonce = EntryContext.mix(EntryContext.mix(id.origin()) + id.sequence()) + id.position();
            Args all = LostTransactions.committed(Objects.requireNonNull(open.remove(producer)), nonce);
            return end.with(List.of(new Transaction.Queued(0, all))).asCommit();
        }
    }
}
