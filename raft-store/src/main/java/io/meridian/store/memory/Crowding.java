// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells which databases have reached their share of a nearly full node, and cannot evict. One thread updates it. */
public final class Crowding {
    private static final Logger LOG = LoggerFactory.getLogger(Crowding.class);

    /** Bounds the length of messages, and the number of metric series. */
    private static final int DATABASES_MAX = 5;

    /** Bounds {@link #logged} on a node that stays full while databases come and go. */
    private static final int LOGGED_MAX = 1_000;

    /** A database by its id, and its resident bytes. */
    public record Holder(int database, long bytes) {}

    // Each database is logged once while the node stays nearly full.
    private final Set<Integer> logged = new HashSet<>();
    private volatile List<Holder> largest = List.of();
    private volatile Map<Integer, Long> shares = Map.of();

    Crowding() {}

    /** The largest of those databases, largest first. */
    public List<Holder> largest() {
        return largest;
    }

    /**
     * The bytes that the node leaves to one of those databases, if that is less than its own limit. Other databases are
     * not told their share, because it reveals how much their neighbours hold.
     */
    public Optional<Long> shareOf(int database) {
        return Optional.ofNullable(shares.get(database));
    }

    /**
     * @param sizes by database; empty unless the node is nearly full
     * @param reachedBytes the size from which a database counts as having reached its share
     * @param shareBySize the share of a database of a given size
     */
    void update(Map<Integer, Long> sizes, MemoryRules rules, long reachedBytes, LongUnaryOperator shareBySize) {
        List<Holder> holders = sizes.entrySet().stream()
                .filter(one -> one.getValue() >= reachedBytes
                        && !rules.policyOf(one.getKey()).evicts())
                .map(one -> new Holder(one.getKey(), one.getValue()))
                .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                .toList();
        Map<Integer, Long> binding = new HashMap<>();
        for (Holder holder : holders) {
            // At least one byte, because INFO reports 0 for none.
            long share = Math.max(1, shareBySize.applyAsLong(holder.bytes));
            if (share < rules.bytesMaxOf(holder.database)) {
                binding.put(holder.database, share);
            }
        }
        shares = binding;
        largest = holders.stream().limit(DATABASES_MAX).toList();
        if (sizes.isEmpty() || logged.size() >= LOGGED_MAX) {
            logged.clear();
        }
        for (Holder holder : largest) {
            if (logged.add(holder.database)) {
                LOG.warn(
                        "memory is nearly full, and the database with id {} holds {} of {} MiB: its writes get OOM"
                                + " first, so that smaller databases keep room. Run 'meridian admin doctor'",
                        holder.database,
                        holder.bytes >> 20,
                        rules.bytesMax() >> 20);
            }
        }
    }
}
