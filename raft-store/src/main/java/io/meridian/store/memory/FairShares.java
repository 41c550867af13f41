// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The databases that have reached their fair share of a nearly full node. One thread updates it. */
public final class FairShares {
    private static final Logger LOG = LoggerFactory.getLogger(FairShares.class);

    /** Bounds the length of messages, and the number of metric series. */
    private static final int DATABASES_MAX = 5;

    /** A database by its id, and its resident bytes. */
    public record Holder(int database, long bytes) {}

    private volatile List<Holder> largest = List.of();
    private volatile Map<Integer, Long> shares = Map.of();

    FairShares() {}

    /** The largest of those databases that cannot evict, largest first. */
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
                .filter(one -> one.getValue() >= reachedBytes)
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
        List<Holder> before = largest;
        largest = holders.stream()
                .filter(holder -> !rules.policyOf(holder.database).evicts())
                .limit(DATABASES_MAX)
                .toList();
        for (Holder holder : largest) {
            if (before.stream().noneMatch(known -> known.database == holder.database)) {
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
