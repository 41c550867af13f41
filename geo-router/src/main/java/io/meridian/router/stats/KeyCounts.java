// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.notify.Effects.Name;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** A multiset of keys that tracks its size per database. Safe for any thread. */
public final class KeyCounts {
    private final ConcurrentMap<Name, Integer> counts = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, Sizes> sizes = new ConcurrentHashMap<>();

    private record Sizes(long distinct, long total) {}

    /** Adds one occurrence of a key, whose array must not be modified afterwards. */
    public void add(Name key) {
        boolean isNew = counts.merge(key, 1, Integer::sum) == 1;
        resize(key.database(), isNew ? 1 : 0, 1);
    }

    /** Removes one occurrence of a key. */
    public void remove(Name key) {
        boolean isGone = counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1) == null;
        resize(key.database(), isGone ? -1 : 0, -1);
    }

    private void resize(int database, int distinct, int total) {
        sizes.merge(database, new Sizes(distinct, total), (before, change) -> {
            Sizes sum = new Sizes(before.distinct + change.distinct, before.total + change.total);
            return sum.distinct == 0 && sum.total == 0 ? null : sum;
        });
    }

    public boolean contains(Name key) {
        return counts.containsKey(key);
    }

    /** The number of distinct keys of a database. */
    public long distinct(int database) {
        Sizes counted = sizes.get(database);
        return counted == null ? 0 : Math.max(0, counted.distinct);
    }

    /** The number of a database's keys, counting each occurrence. */
    public long total(int database) {
        Sizes counted = sizes.get(database);
        return counted == null ? 0 : Math.max(0, counted.total);
    }
}
