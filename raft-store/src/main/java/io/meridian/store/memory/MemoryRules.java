// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.eviction.EvictionPolicy;
import java.util.Map;
import java.util.Optional;

/**
 * The maxmemory limits and eviction policies of a node and its databases. Only leaders apply these rules.
 *
 * @param bytesMax the limit for the keys and values of all databases together
 * @param policy the default for databases without their own
 * @param databases the rules of configured databases, by id
 * @param overrides the rules of managed databases; only those of a running store have any
 */
public record MemoryRules(
        long bytesMax, EvictionPolicy policy, Map<Integer, DatabaseRules> databases, RuleOverrides overrides) {
    /** The limit of a database that has cold values and no limit of its own: more than any disk. */
    private static final long COLD_BYTES_MAX = 64L << 40;

    private static final DatabaseRules NOTHING = new DatabaseRules(Optional.empty(), Optional.empty());

    /**
     * The rules of one database.
     *
     * @param bytesMax the limit for its keys and values; empty for the node's
     * @param policy its eviction policy; empty for the node's
     * @param coldValues whether its values may go cold; empty for the default
     */
    public record DatabaseRules(
            Optional<Long> bytesMax, Optional<EvictionPolicy> policy, Optional<Boolean> coldValues) {
        public DatabaseRules(Optional<Long> bytesMax, Optional<EvictionPolicy> policy) {
            this(bytesMax, policy, Optional.empty());
        }

        boolean isRestrictive() {
            return bytesMax.isPresent()
                    || coldValues.orElse(false)
                    || policy.filter(EvictionPolicy::evicts).isPresent();
        }
    }

    public MemoryRules {
        databases = Map.copyOf(databases);
    }

    public MemoryRules(long bytesMax, EvictionPolicy policy, Map<Integer, DatabaseRules> databases) {
        this(bytesMax, policy, databases, RuleOverrides.NONE);
    }

    /** One limit for all databases together, without eviction. */
    public static MemoryRules of(long bytesMax) {
        return new MemoryRules(bytesMax, EvictionPolicy.NOEVICTION, Map.of());
    }

    public MemoryRules withBytesMax(long bytes) {
        return new MemoryRules(bytes, policy, databases, overrides);
    }

    public MemoryRules withPolicy(EvictionPolicy other) {
        return new MemoryRules(bytesMax, other, databases, overrides);
    }

    MemoryRules with(RuleOverrides others) {
        return new MemoryRules(bytesMax, policy, databases, others);
    }

    private DatabaseRules rulesOf(int database) {
        DatabaseRules override = overrides.of(database);
        return override != null ? override : databases.getOrDefault(database, NOTHING);
    }

    /** A database's eviction policy. */
    public EvictionPolicy policyOf(int database) {
        return rulesOf(database).policy.orElse(policy);
    }

    /**
     * Whether a database's values may go cold. By default those of a created one may if its limit exceeds the node's,
     * or is not known yet: a node replays its logs before it has loaded the records.
     */
    public boolean hasColdValues(int database) {
        DatabaseRules own = rulesOf(database);
        boolean isUnknown = overrides.of(database) == null && !databases.containsKey(database);
        return own.coldValues.orElse(
                DatabaseIds.isCreated(database) && (isUnknown || own.bytesMax.orElse(0L) > bytesMax));
    }

    /** The limit for a database's keys and values, including cold ones. */
    public long bytesMaxOf(int database) {
        return hasColdValues(database)
                ? rulesOf(database).bytesMax.orElse(COLD_BYTES_MAX)
                : residentBytesMaxOf(database);
    }

    /** The limit for what a database has in memory. */
    public long residentBytesMaxOf(int database) {
        return Math.min(bytesMax, rulesOf(database).bytesMax.orElse(bytesMax));
    }

    /** Whether all databases share one limit and none evicts, apart from the overrides. */
    boolean hasSingleLimit() {
        return !policy.evicts() && databases.values().stream().noneMatch(DatabaseRules::isRestrictive);
    }
}
