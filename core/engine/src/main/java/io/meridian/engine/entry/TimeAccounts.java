// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import org.jspecify.annotations.Nullable;

/**
 * The time limits of databases as a group's leader applies them (ADR 0079). The leader sees the writes from all nodes,
 * so it keeps the accounts. Thread-safe; no method may block.
 */
public interface TimeAccounts {
    /** Default step limits, and no charges. */
    TimeAccounts NONE = new TimeAccounts() {
        @Override
        public long scriptSteps(int database) {
            return 0;
        }

        @Override
        public boolean isOverdrawn(int database) {
            return false;
        }

        @Override
        public @Nullable Debt charge(int database, Use use) {
            return null;
        }
    };

    /** The step limit of one script of the database; 0 if it has none of its own. */
    long scriptSteps(int database);

    /** Whether the database is so far in debt that its queued writes must be refused. */
    boolean isOverdrawn(int database);

    /** Charges a database for its commands in one batch. Returns its debt, or null if it has none. */
    @Nullable
    Debt charge(int database, Use use);

    /** The time that a database's commands in one batch took, and the part of it in commands of 1 ms or more. */
    record Use(long nanos, int commands, long slowNanos, int slowCommands) {}

    /**
     * A database's debt at the leader, which tells the sender of a batch how long to hold back further commands.
     *
     * @param commandNanos the mean time of the commands that were just charged
     * @param shareNanos the time until its share of the group is fully restored
     * @param creditNanos the time until its credits are fully restored
     */
    record Debt(int database, long commandNanos, long shareNanos, long creditNanos) {}
}
