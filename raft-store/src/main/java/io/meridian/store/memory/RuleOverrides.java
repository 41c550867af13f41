// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import io.meridian.engine.DatabaseMap;
import io.meridian.store.memory.MemoryRules.DatabaseRules;
import org.jspecify.annotations.Nullable;

/** The memory rules of managed databases, which change one at a time while the node runs. Thread-safe. */
public final class RuleOverrides {
    /** Stays empty. */
    static final RuleOverrides NONE = new RuleOverrides();

    private final DatabaseMap<DatabaseRules> rules = new DatabaseMap<>();
    // How many of the rules have a limit or a policy that evicts.
    private volatile int restrictive;
    private volatile long version;
    private volatile boolean isShared;

    RuleOverrides() {}

    public synchronized void put(int database, DatabaseRules own) {
        DatabaseRules before = rules.get(database);
        if (!own.equals(before)) {
            rules.put(database, own);
            changed(before, own);
        }
    }

    public synchronized void remove(int database) {
        DatabaseRules before = rules.remove(database);
        if (before != null) {
            changed(before, null);
        }
    }

    private synchronized void changed(@Nullable DatabaseRules before, @Nullable DatabaseRules now) {
        restrictive = restrictive + weightOf(now) - weightOf(before);
        version = version + 1;
    }

    private static int weightOf(@Nullable DatabaseRules own) {
        return own != null && own.isRestrictive() ? 1 : 0;
    }

    /** Sets whether the node has several databases, so that each must leave room for smaller ones. */
    public void share(boolean hasSeveral) {
        isShared = hasSeveral;
    }

    boolean isShared() {
        return isShared;
    }

    /** Increases with every change. */
    public long version() {
        return version;
    }

    @Nullable
    DatabaseRules of(int database) {
        return version == 0 ? null : rules.get(database);
    }

    boolean isAnyRestrictive() {
        return restrictive > 0;
    }
}
