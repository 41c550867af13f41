// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.budget.Use;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The time and the heap of one query, in either dialect or on a collection. Charge memory before allocating it. Each
 * charge also checks the deadline, and throws CommandException to refuse the query. Not thread-safe.
 *
 * <p>Limit (search): Heap of a query, with its parsed form, automata and sets of documents | Its database's share of
 * the node's memory budget, and as much again while the heap has ample room | {@code OOM}, or {@code BUSY} while
 * others hold the memory
 */
public final class QueryBudget implements AutoCloseable {
    /** Limit (search): Heap for the hits, rows, groups and buckets of a query | {RESULT_BYTES_MAX} | Refused */
    private static final long RESULT_BYTES_MAX = 64L << 20;

    /** Heap that is not lent to queries, since keys may grow meanwhile. The smallest heap never has more to spare. */
    private static final long MARGIN_BYTES = 320L << 20;

    private final NodeBudget node;
    private final int database;
    private final Reservation memory;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final long timeoutNanos;
    private long resultBytes;
    private long borrowedBytes;

    /** Starts a query's time. */
    public QueryBudget(NodeBudget node, int database, LongSupplier nanoTime, Duration timeout) {
        this.node = node;
        this.database = database;
        this.memory = node.reserve(Use.QUERIES, database);
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.timeoutNanos = timeout.toNanos();
    }

    /** For an indexer's own lookups, which are small and must not fail. It need not be closed. */
    public static QueryBudget unlimited() {
        return new QueryBudget(NodeBudget.ofHeap(Long.MAX_VALUE / 8), NodeBudget.NO_DATABASE, () -> 0, Duration.ZERO);
    }

    /** The node's monotonic time. */
    public long nanos() {
        return nanoTime.getAsLong();
    }

    /** Throws if the query's time is up. It takes about 30 ns. */
    public void checkDeadline() {
        if (nanoTime.getAsLong() - startNanos > timeoutNanos) {
            throw new CommandException(new Reply.Failure("ERR Timeout limit was reached"));
        }
    }

    /** Charges hits, rows, groups or buckets. A negative amount releases them. */
    public void chargeResults(long bytes) {
        checkResults(resultBytes + bytes);
        charge(bytes);
        resultBytes += bytes;
    }

    /** Throws if this is more than all results of a query may take. */
    public static void checkResults(long bytes) {
        if (bytes > RESULT_BYTES_MAX) {
            throw CommandException.limit("ERR the query needs more than " + RESULT_BYTES_MAX
                    + " bytes; narrow it, or ask for fewer results, fields or buckets");
        }
    }

    /** Charges anything but results. A negative amount releases it. */
    public void charge(long bytes) {
        if (bytes < 0) {
            memory.release(-bytes - repay(-bytes));
            return;
        }
        checkDeadline();
        if (borrowedBytes == 0 && memory.tryChargeUncounted(bytes)) {
            return;
        }
        if (bytes <= node.databaseBytesMax() - borrowedBytes
                && node.tryBorrow(Use.QUERIES, database, bytes, MARGIN_BYTES)) {
            borrowedBytes += bytes;
        } else {
            memory.charge(bytes);
        }
    }

    /** Returns how many of the bytes were borrowed. */
    private long repay(long bytes) {
        long repaid = Math.min(bytes, borrowedBytes);
        if (repaid > 0) {
            node.repay(Use.QUERIES, database, repaid);
            borrowedBytes -= repaid;
        }
        return repaid;
    }

    /** For allocations of which only one is in use at a time: the result charges the largest size that it has seen. */
    public LongConsumer newPeak() {
        long[] largest = {0};
        return bytes -> {
            if (bytes > largest[0]) {
                charge(bytes - largest[0]);
                largest[0] = bytes;
            }
        };
    }

    /** Moves results that outlive the query to a reservation of their own, which the caller must close. */
    public Reservation keepInCursor(long bytes) {
        memory.release(Math.min(bytes, memory.bytes()));
        Reservation kept = node.reserve(Use.CURSORS, database);
        kept.charge(bytes);
        return kept;
    }

    @Override
    public void close() {
        var _ = repay(borrowedBytes);
        memory.close();
    }
}
