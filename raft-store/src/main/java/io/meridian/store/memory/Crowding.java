// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    Crowding() {}

    /** The largest of those databases, largest first. */
    public List<Holder> largest() {
        return largest;
    }

    /** @param sizes by database; empty unless the node is nearly full */
    void update(Map<Integer, Long> sizes, MemoryRules rules, long shareBytes) {
        largest = sizes.entrySet().stream()
                .filter(one -> one.getValue() >= shareBytes
                        && !rules.policyOf(one.getKey()).evicts())
                .map(one -> new Holder(one.getKey(), one.getValue()))
                .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                .limit(DATABASES_MAX)
                .toList();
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
