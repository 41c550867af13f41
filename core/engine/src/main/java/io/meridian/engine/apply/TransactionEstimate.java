// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.Value;
import java.util.Comparator;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/**
 * Predicts the work units of a transaction's writes from the sizes of their keys, so that a created database's
 * oversized transaction is rejected before it has cost its group any time. Changing the estimate needs a feature level.
 *
 * <p>Limit (transactions): Transaction: writes, in a created database | [The work of one
 * script](../concepts/isolation.md#transactions), at least {ScriptBudget.WORK_MIN} steps | {@code EXECABORT} if the
 * estimate exceeds it
 */
final class TransactionEstimate {
    /** The work units of any command: it takes about a microsecond. */
    private static final int COMMAND_UNITS = 10;

    /** The work units for merging one HyperLogLog, whatever its size. */
    private static final int REGISTER_UNITS = 1_000;

    /** Keeps the sums from overflowing; far above any limit. */
    private static final long UNITS_MAX = 1L << 32;

    private final KeyspaceView keys;
    // The predicted sizes of the results that the transaction has stored so far.
    private final Map<Name, Long> stored =
            new TreeMap<>(Comparator.comparingInt(Name::number).thenComparing(Name::key));

    private record Name(int number, Bytes key) {}

    private TransactionEstimate(KeyspaceView keys) {
        this.keys = keys;
    }

    /**
     * The estimate without the most expensive command, which would take as long outside a transaction.
     *
     * @param keys a view that nothing else uses
     */
    static long unitsOf(Transaction transaction, CommandTable commands, KeyspaceView keys) {
        keys.suppressKeyMiss();
        TransactionEstimate estimate = new TransactionEstimate(keys);
        long total = 0;
        long largest = 0;
        for (Transaction.Step step : transaction.commands()) {
            if (step instanceof Transaction.Queued queued) {
                Spec spec = commands.requireAgain(queued.args()).spec();
                long units = COMMAND_UNITS + estimate.unitsOf(spec, queued);
                total += units;
                largest = Math.max(largest, units);
            }
        }
        return total - largest;
    }

    /** Only the writes that visit whole values are predicted. The work of the others depends on their arguments. */
    private long unitsOf(Spec spec, Transaction.Queued command) {
        return switch (spec.name()) {
            case "SUNIONSTORE", "ZUNIONSTORE", "COPY", "SORT", "BITOP", "LINSERT", "LREM" ->
                store(spec, command, sources(spec, command).getSum());
            case "SINTERSTORE", "ZINTERSTORE" ->
                store(spec, command, sources(spec, command).getMin());
            case "SDIFFSTORE" -> store(spec, command, sizeOf(command, 2));
            case "ZDIFFSTORE" -> store(spec, command, sizeOf(command, 3));
            case "PFMERGE" -> REGISTER_UNITS * (command.args().count() - 1L);
            default -> 0;
        };
    }

    private LongSummaryStatistics sources(Spec spec, Transaction.Queued command) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        for (KeySpec some : spec.keys()) {
            if (!some.flags().contains(KeyFlag.OW)) {
                some.forEach(command.args(), at -> sizes.accept(sizeOf(command, at)));
            }
        }
        return sizes;
    }

    /** Records that a command's result, if it stores one, is as large as its work; returns that work. */
    private long store(Spec spec, Transaction.Queued command, long units) {
        long bounded = Math.min(units, UNITS_MAX);
        Args line = command.args();
        for (KeySpec some : spec.keys()) {
            if (some.flags().contains(KeyFlag.OW)) {
                some.forEach(line, at -> stored.put(new Name(command.number(), line.bytesAt(at)), bounded));
            }
        }
        return bounded;
    }

    private long sizeOf(Transaction.Queued command, int at) {
        Bytes key = command.args().bytesAt(at);
        Long predicted = stored.get(new Name(command.number(), key));
        return predicted != null
                ? predicted
                : keys.numbered(command.number())
                        .peek(key)
                        .map(Value::scanWorkUnits)
                        .orElse(0L);
    }
}
