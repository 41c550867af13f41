// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.query;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.budget.Use;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a replica's indexes and exports which keys of one key table have changed. Not replicated; thread-safe.
 *
 * <p>It belongs to the table, so it sees every change, whatever its cause. A flush, a swap, a restore, a wake or a
 * snapshot replaces the table, and a subscriber notices that from the identity of this object.
 */
public final class KeyChanges {
    /**
     * Limit (search): Changed keys that wait for one index | {PENDING_BYTES_MAX}, with {KEY_OVERHEAD_BYTES} of
     * overhead per key, within its database's share of the node's memory budget. Even if that is used up, an
     * index may hold as much as all indexes leave of 1/{GUARANTEED_DIVISOR} of it | The index is compared with all keys
     */
    private static final Threshold PENDING_BYTES_MAX = new Threshold("pending key change bytes", 8 << 20, 4 << 10);

    /** Lost changes restart a scan, so without this no scan would end while keys change and the budget is used up. */
    private static final int GUARANTEED_DIVISOR = 16;

    private static final int KEY_OVERHEAD_BYTES = 96;

    /** What the index adds to a key that it has taken: a frozen value, and its place in a slice. */
    private static final int TAKEN_BYTES = 160;

    /** This much is held without asking the budget, so that a few changes never cause a scan. */
    private static final int UNCOUNTED_BYTES = 8 << 10;

    private volatile List<Subscription> subscriptions = List.of();

    /**
     * Collects the changed keys from now on. Needs the group's shared lock.
     *
     * @param onBacklog runs on the applier whenever the pending keys number a multiple of {@code backlog}
     * @param budget is charged for the keys. A refusal affects only the subscriber, never the write
     */
    public Subscription subscribe(
            Predicate<Bytes> isWanted, int backlog, Runnable onBacklog, NodeBudget budget, int database) {
        Reservation memory = budget.reserve(Use.CHANGED_KEYS, database);
        LongSupplier guaranteed = () -> budget.bytesMax() / GUARANTEED_DIVISOR - budget.used(Use.CHANGED_KEYS);
        return add(new Subscription(isWanted, backlog, onBacklog, memory, guaranteed));
    }

    /** Counts the changes of one key from now on. Needs the group's shared lock. */
    public Subscription watch(Bytes key) {
        return add(new Subscription(key::equals, Integer.MAX_VALUE, () -> {}, null, () -> 0));
    }

    private synchronized Subscription add(Subscription added) {
        subscriptions = Stream.concat(subscriptions.stream(), Stream.of(added)).toList();
        return added;
    }

    private synchronized void remove(Subscription closed) {
        subscriptions =
                subscriptions.stream().filter(one -> !one.equals(closed)).toList();
    }

    /** Records that a key is about to change. Needs the group's exclusive lock. */
    public void changed(Bytes key) {
        List<Subscription> all = subscriptions;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).isWanted.test(key)) {
                all.get(i).add(key);
            }
        }
    }

    /** The changed keys that one index has not taken yet, oldest first. */
    public final class Subscription {
        private final Predicate<Bytes> isWanted;
        private final int backlog;
        private final Runnable onBacklog;
        private final SequencedSet<Bytes> pending = new LinkedHashSet<>();
        private final @Nullable Reservation memory;
        private final LongSupplier guaranteedBytes;
        private long bytes;
        // With the keys that have been taken and not released.
        private long heldBytes;
        private long count;
        private boolean hasOverflowed;

        private Subscription(
                Predicate<Bytes> isWanted,
                int backlog,
                Runnable onBacklog,
                @Nullable Reservation memory,
                LongSupplier guaranteedBytes) {
            this.guaranteedBytes = guaranteedBytes;
            this.memory = memory;
            this.isWanted = isWanted;
            this.backlog = backlog;
            this.onBacklog = onBacklog;
        }

        public void add(Bytes key) {
            if (record(key)) {
                onBacklog.run();
            }
        }

        private synchronized boolean record(Bytes key) {
            count++;
            if (memory == null || hasOverflowed || !pending.add(key.copy())) {
                return false;
            }
            bytes += KEY_OVERHEAD_BYTES + key.length();
            heldBytes += KEY_OVERHEAD_BYTES + TAKEN_BYTES + key.length();
            if (bytes > PENDING_BYTES_MAX.get() || !tryCount(memory)) {
                overflow();
            }
            return pending.size() % backlog == 0;
        }

        private boolean tryCount(Reservation counted) {
            long more = countedBytes() - counted.bytes();
            if (!counted.tryCharge(more)) {
                if (countedBytes() > guaranteedBytes.getAsLong()) {
                    return false;
                }
                counted.overdraw(more);
            }
            return true;
        }

        private long countedBytes() {
            return Math.max(0, heldBytes - UNCOUNTED_BYTES);
        }

        private synchronized void overflow() {
            hasOverflowed = true;
            pending.clear();
            bytes = 0;
            releaseTaken();
        }

        /** Stops counting the keys that {@link #poll} has returned. */
        public synchronized void releaseTaken() {
            assert pending.isEmpty() == (bytes == 0) : "pending keys are miscounted";
            heldBytes = bytes + (long) TAKEN_BYTES * pending.size();
            if (memory != null && countedBytes() == 0) {
                memory.close();
            } else if (memory != null) {
                memory.release(memory.bytes() - countedBytes());
            }
        }

        /** Removes the oldest pending key; null if there is none. */
        public synchronized @Nullable Bytes poll() {
            if (pending.isEmpty()) {
                return null;
            }
            bytes -= KEY_OVERHEAD_BYTES + pending.getFirst().length();
            return pending.removeFirst();
        }

        public synchronized int size() {
            return pending.size();
        }

        /** The number of changes so far, including repeated ones. */
        public synchronized long count() {
            return count;
        }

        /** Whether it has lost changes and follows this table no longer, or has never followed it. */
        public synchronized boolean misses(KeyChanges table) {
            return hasOverflowed || !table.equals(KeyChanges.this);
        }

        /** Needs no lock. */
        public void close() {
            remove(this);
            overflow();
        }
    }
}
