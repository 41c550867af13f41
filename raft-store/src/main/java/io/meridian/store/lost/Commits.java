// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.command.Replay;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.topic.LostTransactions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The commands of a folder that belong to committed Kafka transactions, numbered as in {@link Refusals}.
 *
 * @param whole the batches of transactions that have all their records in the folder
 * @param partial the batches and the ends of those that may have earlier records
 */
record Commits(BitSet whole, BitSet partial) {
    static Commits none() {
        return new Commits(new BitSet(), new BitSet());
    }

    /** Makes a write's committed batches replayable, given the number of its first command. */
    LostWrite applyTo(LostWrite write, int first) {
        int end = first + write.commands().size();
        boolean isPartial = !partial.get(first, end).isEmpty();
        if (!isPartial && whole.get(first, end).isEmpty()) {
            return write;
        }
        List<Transaction.Step> steps = new ArrayList<>();
        for (Transaction.Queued command : write.commands()) {
            if (LostTransactions.endIn(command.args()).isPresent()) {
                return write.finding(Replay.MANUAL);
            }
            int number = first + steps.size();
            steps.add(
                    whole.get(number) || partial.get(number)
                            ? new Transaction.Queued(command.number(), LostTransactions.committed(command.args()))
                            : command);
        }
        return write.with(steps).committed(isPartial ? LostWrite.Commit.PARTIAL : LostWrite.Commit.WHOLE);
    }
}
