// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.DueHeap;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.eviction.RemovalCounts;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.placement.KeyOwnership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;

/**
 * Removes expired keys and hash fields when a log entry says so; until then {@link NumberedView} only hides them.
 *
 * <p>The order is the same on every replica: by database, numbered database, expiry time and key. A database is
 * skipped during an import, and while keys of it are moving to or from another group.
 */
public final class ActiveExpiry {
    /** Examining this many sleeping databases takes about 20 microseconds. */
    private static final int SLEEPERS_SLICE = 512;

    private final GroupKeys group;

    public ActiveExpiry(GroupKeys group) {
        this.group = group;
    }

    /** When the next resident key or field is due; {@link KeyspaceView#NEVER} if none is. */
    public long nextDueMillis() {
        return group.databases().expiring.earliest(database -> heldUntilMillis(database.id));
    }

    /** The time before which nothing expires in a database. */
    private long heldUntilMillis(int database) {
        return isServedElsewhere(database)
                ? KeyspaceView.NEVER
                : group.core().imports().of(database).untilMillis();
    }

    /** The resident databases that have expired keys or fields, in ascending order; at most {@code countMax}. */
    public List<Integer> dueDatabases(long nowMillis, int countMax) {
        List<DatabaseKeys> due = new ArrayList<>();
        group.databases().expiring.forEachDue(nowMillis, due::add);
        // Those that have waited longest come first, so that none is starved.
        return due.stream()
                .filter(database -> isDue(database.id, nowMillis))
                .sorted(Comparator.comparingLong(DatabaseKeys::dueMillis))
                .limit(countMax)
                .map(database -> database.id)
                .sorted()
                .toList();
    }

    /**
     * Visits the next slice of the sleeping databases that have expired keys or fields, each with its earliest expiry.
     *
     * @param from 0 to start a round, or the result of the previous call
     * @return 0 at the end of the round
     */
    public int forEachDueSleeper(int from, long nowMillis, ObjLongConsumer<Integer> action) {
        DueHeap<DatabaseKeys> sleepers = group.residency().expiring;
        if (sleepers.size() == 0 || sleepers.at(0).dueMillis() > nowMillis) {
            return 0;
        }
        int to = Math.min(from + SLEEPERS_SLICE, sleepers.size());
        for (int position = from; position < to; position++) {
            DatabaseKeys database = sleepers.at(position);
            if (isDue(database.id, nowMillis)) {
                action.accept(database.id, database.dueMillis());
            }
        }
        return to < sleepers.size() ? to : 0;
    }

    /** Whether a database, asleep or not, has keys or fields that an entry of this time would remove. */
    public boolean isDue(int database, long nowMillis) {
        DatabaseKeys keys = group.databases().find(database);
        return keys != null
                && keys.dueMillis() <= nowMillis
                && !group.core().imports().of(database).isActive(nowMillis)
                && !isServedElsewhere(database);
    }

    /** Like {@link #run(long, int, List)} for all databases, which wakes every sleeping one that is due. */
    public int run(long nowMillis, int limit) {
        List<Integer> due = new ArrayList<>();
        group.databases().expiring.forEachDue(nowMillis, database -> due.add(database.id));
        group.residency().expiring.forEachDue(nowMillis, database -> due.add(database.id));
        Collections.sort(due);
        return run(nowMillis, limit, due);
    }

    /**
     * Removes expired keys and then expired fields of these databases, at most {@code limit} in total; returns how many
     * it removed. Only a log entry may call this.
     */
    public int run(long nowMillis, int limit, List<Integer> databases) {
        int removed = 0;
        group.effects().beginWithoutWriter();
        for (int database : databases) {
            if (removed < limit && isDue(database, nowMillis)) {
                group.core().storage().touch(database);
                group.residency().enter(database, true);
                for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                    removed += expire(database, number, nowMillis, limit - removed);
                }
                group.residency().leave();
            }
        }
        return removed;
    }

    private int expire(int database, int number, long nowMillis, int limit) {
        NumberedKeys keys = group.at(database, number);
        int removed = 0;
        while (keys.expiries.firstExpiry() <= nowMillis && removed < limit) {
            Object slot = Objects.requireNonNull(keys.expiries.first());
            assert Slot.expiry(slot) <= nowMillis : "a key expires early";
            group.core()
                    .storage()
                    .removedExpired(
                            database,
                            Slot.memoryBytes(slot),
                            group.wallSecond(Slot.expiry(slot)),
                            group.wallSecond(nowMillis));
            group.remove(database, number, Slot.key(slot), nowMillis, KeyEvent.EXPIRED);
            removed++;
        }
        if (removed > 0) {
            group.countRemovals(database, new RemovalCounts(removed, 0, 0));
        }
        while (keys.fieldExpiries.firstExpiry() <= nowMillis && removed < limit) {
            removed += expireFields(database, number, keys, nowMillis, limit - removed);
        }
        return removed;
    }

    /**
     * Whether keys of the database are moving in or out. Only the group that serves a key reports its expiry, so no
     * other may remove it before the switch is complete.
     */
    private boolean isServedElsewhere(int database) {
        KeyOwnership ownership = group.partialOwnership(database);
        return ownership != null
                && (!ownership.servesAny()
                        || (ownership.isSwitching() && group.featureLevel() >= FeatureLevels.LEVEL_4));
    }

    /** Removes expired fields of the hash that is due first, then sends the notifications and updates the counters. */
    private int expireFields(int database, int number, NumberedKeys keys, long nowMillis, int limit) {
        Object slot = Objects.requireNonNull(keys.fieldExpiries.first());
        assert Slot.nextFieldExpiry(slot) <= nowMillis : "no field of the hash is due";
        Bytes key = Slot.key(slot);
        int removed = keys.removeExpiredFields(nowMillis, limit, group.nextVersion());
        boolean isServed = group.serves(database, key);
        if (isServed) {
            group.changed(database, number, key, KeyEvent.HEXPIRED);
        }
        int fields = removed;
        if (keys.find(key) == null) {
            if (isServed) {
                group.notifyEvent(database, number, key, KeyEvent.DEL);
            }
            // The key was removed with its fields still in the value. Like Redis, count each field and not the key.
            fields = Slot.value(slot).expiringFieldCount();
        }
        group.countRemovals(database, new RemovalCounts(0, fields, 0));
        return removed;
    }
}
