// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.placement.KeyOwnership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * Removes expired keys and hash fields when a log entry says so; until then {@link NumberedView} only hides them.
 *
 * <p>The order is the same on every replica: by database, numbered database, expiry time and key. A database is
 * skipped during an import, and while all its keys are moving to or from another group.
 */
final class ActiveExpiry {
    private final GroupKeys group;

    ActiveExpiry(GroupKeys group) {
        this.group = group;
    }

    /** When the next key or field is due; {@link KeyspaceView#NEVER} if none is. */
    long nextDueMillis() {
        return group.databases().expiring.earliest(database -> heldUntilMillis(database.id));
    }

    /** The time before which nothing expires in a database. */
    private long heldUntilMillis(int database) {
        return isServedElsewhere(database)
                ? KeyspaceView.NEVER
                : group.auxiliary().importProgress(database).untilMillis();
    }

    /** Removes expired keys and then expired fields, at most {@code limit} in total; returns how many it removed. */
    int run(long nowMillis, int limit) {
        int removed = 0;
        int removedKeys = 0;
        group.effects().beginWithoutWriter();
        List<Integer> due = new ArrayList<>();
        group.databases().expiring.forEachDue(nowMillis, database -> due.add(database.id));
        Collections.sort(due);
        for (int database : due) {
            if (group.auxiliary().importProgress(database).isActive(nowMillis) || isServedElsewhere(database)) {
                continue;
            }
            for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                if (!group.has(database, number)) {
                    continue;
                }
                NumberedKeys keys = group.at(database, number);
                while (keys.expiries.firstExpiry() <= nowMillis && removed < limit) {
                    Bytes key = Slot.key(Objects.requireNonNull(keys.expiries.first()));
                    group.remove(database, number, key, nowMillis, KeyEvent.EXPIRED);
                    removedKeys++;
                    removed++;
                }
                while (keys.fieldExpiries.firstExpiry() <= nowMillis && removed < limit) {
                    removed += expireFields(database, number, keys, nowMillis, limit - removed);
                }
            }
        }
        group.countExpired(removedKeys, 0);
        return removed;
    }

    /** Whether all of the database's keys are moving in or out; the group that serves them reports their expiry. */
    private boolean isServedElsewhere(int database) {
        KeyOwnership ownership = group.partialOwnership(database);
        return ownership != null && !ownership.servesAny();
    }

    /** Removes expired fields of the hash that is due first, then sends the notifications and updates the counters. */
    private int expireFields(int database, int number, NumberedKeys keys, long nowMillis, int limit) {
        Object slot = Objects.requireNonNull(keys.fieldExpiries.first());
        Bytes key = Slot.key(slot);
        int removed = keys.removeExpiredFields(nowMillis, limit, group.nextVersion());
        boolean isServed = group.serves(database, key);
        if (isServed) {
            group.effects().changed(database, number, key, KeyEvent.HEXPIRED);
        }
        int fields = removed;
        if (keys.find(key) == null) {
            if (isServed) {
                group.effects().notifyEvent(database, number, key, KeyEvent.DEL);
            }
            // The key was removed with its fields still in the value. Like Redis, count each field and not the key.
            fields = Slot.value(slot).expiringFieldCount();
        }
        group.countExpired(0, fields);
        return removed;
    }
}
