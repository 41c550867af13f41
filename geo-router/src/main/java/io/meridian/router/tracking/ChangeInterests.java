// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.tracking;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.stats.KeyCounts;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The key changes that this node's clients need to see, and the heap budget for their tracked keys and prefixes. Safe
 * for any thread.
 *
 * <p>A client that registers an interest and then reads misses no later change of what it read.
 */
public final class ChangeInterests implements Effects.Interest {
    /** Tracked keys and prefixes may take the heap divided by this. */
    private static final int HEAP_DIVISOR = 32;

    private final SharedBudget budget;
    private final AtomicInteger count = new AtomicInteger();
    // Reference counts of clients and subscriptions: for any change in a database, for all changes in it, and for
    // single keys.
    private final ConcurrentMap<Integer, Integer> any = new ConcurrentHashMap<>();
    private final ConcurrentMap<Integer, Integer> all = new ConcurrentHashMap<>();
    // How many of the first kind are the links of edges, which know when their entries expire.
    private final ConcurrentMap<Integer, Integer> links = new ConcurrentHashMap<>();
    private final KeyCounts keys = new KeyCounts();
    // The number of other nodes that need all changes of a database. It is separate from the clients' counts: otherwise
    // this node would request the same from its own upstreams, and two nodes could keep each other's interest alive
    // forever.
    private final ConcurrentMap<Integer, Integer> downstream = new ConcurrentHashMap<>();

    public ChangeInterests(NodeBudget node) {
        this.budget = new SharedBudget(node, Use.TRACKING, node.heapBytes() / HEAP_DIVISOR);
    }

    /** The keys that clients track. */
    public KeyCounts keys() {
        return keys;
    }

    /** The budget for tracked keys and prefixes. Acquire from it before adding one. */
    SharedBudget budget() {
        return budget;
    }

    @Override
    public boolean wantsAny(int database) {
        return count.get() > 0 && (any.containsKey(database) || downstream.containsKey(database));
    }

    @Override
    public boolean wantsExpiries(int database) {
        return any.getOrDefault(database, 0) > links.getOrDefault(database, 0) || downstream.containsKey(database);
    }

    /** Whether a client of this node needs any changes of a database. */
    public boolean isAnyLocal(int database) {
        return any.containsKey(database);
    }

    @Override
    public boolean wantsAll(int database) {
        return all.containsKey(database) || downstream.containsKey(database);
    }

    /** Whether another node needs all changes of a database. */
    public boolean isNeededDownstream(int database) {
        return downstream.containsKey(database);
    }

    @Override
    public boolean wantsKey(Name key) {
        return keys.contains(key);
    }

    /** Registers an interest in flushes of a database, and in the keys that will be added later. */
    void register(int database) {
        increment(any, database);
        count.incrementAndGet();
    }

    void unregister(int database) {
        count.decrementAndGet();
        decrement(any, database);
    }

    /** Like {@link #register}, for a client that need not hear of expiries. */
    void registerLink(int database) {
        increment(links, database);
        register(database);
    }

    void unregisterLink(int database) {
        unregister(database);
        decrement(links, database);
    }

    /** Registers an interest in all changes of a database. */
    public void add(int database) {
        increment(all, database);
        register(database);
    }

    public void remove(int database) {
        unregister(database);
        decrement(all, database);
    }

    /** Registers a key, whose array must not be modified afterwards. Acquire from {@link #budget} first. */
    void add(Name key) {
        keys.add(key);
    }

    void remove(Name key) {
        keys.remove(key);
    }

    /** Registers another node's interest in all changes of a database, for the replica feed. */
    public void addDownstream(int database) {
        increment(downstream, database);
        count.incrementAndGet();
    }

    public void removeDownstream(int database) {
        count.decrementAndGet();
        decrement(downstream, database);
    }

    private static <K> void increment(ConcurrentMap<K, Integer> counts, K key) {
        counts.merge(key, 1, Integer::sum);
    }

    private static <K> void decrement(ConcurrentMap<K, Integer> counts, K key) {
        counts.computeIfPresent(key, (_, held) -> held == 1 ? null : held - 1);
    }
}
