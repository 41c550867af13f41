// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.budget;

/**
 * Counts a queue of many databases in the {@link NodeBudget}. It counts in whole steps, so a short queue never takes
 * the budget's lock. For one thread at a time.
 */
public final class Backlog {
    private static final long STEP_BYTES = 64 << 10;

    private final NodeBudget budget;
    private final Use use;
    private long drawnBytes;

    public Backlog(NodeBudget budget, Use use) {
        this.budget = budget;
        this.use = use;
    }

    /** Records the queue's size. */
    public void resize(long bytes) {
        long steps = bytes & -STEP_BYTES;
        if (steps != drawnBytes) {
            budget.acquire(use, NodeBudget.NO_DATABASE, steps - drawnBytes);
            drawnBytes = steps;
        }
    }

    /** Whether the queue may grow to its own limit. If not, its owner must keep it short. */
    public boolean hasRoom() {
        return drawnBytes == 0 || budget.hasRoom(use, NodeBudget.NO_DATABASE, 0);
    }
}
