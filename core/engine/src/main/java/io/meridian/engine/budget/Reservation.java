// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.budget;

import io.meridian.engine.CommandException;

/**
 * The memory that one piece of work holds of the {@link NodeBudget}. It draws in steps, so a charge per row is cheap.
 * For one thread at a time.
 */
public final class Reservation implements AutoCloseable {
    private static final long STEP_BYTES = 16 << 10;

    private final NodeBudget budget;
    private final Use use;
    private final int database;
    private long bytes;
    private long drawnBytes;

    Reservation(NodeBudget budget, Use use, int database) {
        this.budget = budget;
        this.use = use;
        this.database = database;
    }

    /** The bytes that are charged. */
    public long bytes() {
        return bytes;
    }

    /** Adds the bytes if the node has room for them; otherwise adds nothing and returns false. */
    public boolean tryCharge(long more) {
        return tryCharge(more, true);
    }

    /** Like {@link #tryCharge}, but a failure is no refusal, because the caller has another source of memory. */
    public boolean tryChargeUncounted(long more) {
        return tryCharge(more, false);
    }

    private boolean tryCharge(long more, boolean countsRefusal) {
        if (more > drawnBytes - bytes) {
            // Capped, so that an estimate near Long.MAX_VALUE is refused instead of overflowing.
            long missing = Math.min(more, Long.MAX_VALUE / 2) - (drawnBytes - bytes);
            long step = Math.max(missing, STEP_BYTES);
            boolean isAcquired = countsRefusal
                    ? budget.tryAcquire(use, database, step)
                    : budget.tryAcquireUncounted(use, database, step);
            if (!isAcquired) {
                return false;
            }
            drawnBytes += step;
        }
        bytes += more;
        return true;
    }

    /**
     * Adds the bytes.
     *
     * @throws CommandException {@code BUSY} if the node has no room at the moment, {@code OOM} if it never has
     */
    public void charge(long more) {
        if (!tryCharge(more)) {
            long bytesMax = budget.databaseBytesMax();
            if (Math.max(more, STEP_BYTES) > bytesMax - drawnBytes - STEP_BYTES) {
                throw CommandException.limit("OOM the request needs more than the " + bytesMax
                        + " bytes that this node has for one database's requests; ask for less");
            }
            throw CommandException.limit(
                    "BUSY this node has no memory for the request at the moment; try again, or ask for less");
        }
    }

    /** Adds the bytes whatever the budget's rules say. The caller must bound them in another way. */
    public void overdraw(long more) {
        bytes += more;
        if (bytes > drawnBytes) {
            long step = Math.max(bytes - drawnBytes, STEP_BYTES);
            budget.acquire(use, database, step);
            drawnBytes += step;
        }
    }

    /** Gives back some of the charged bytes. */
    public void release(long fewer) {
        bytes -= fewer;
        long spare = drawnBytes - bytes;
        if (spare > 2 * STEP_BYTES) {
            budget.release(use, database, spare);
            drawnBytes = bytes;
        }
    }

    /** Gives back everything. The reservation may be charged again. */
    @Override
    public void close() {
        if (drawnBytes != 0) {
            budget.release(use, database, drawnBytes);
        }
        bytes = 0;
        drawnBytes = 0;
    }
}
