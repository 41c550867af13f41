// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.DueHeap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * When each database of a group next has work to do, whether or not it is asleep.
 *
 * <p>An alarm is a hidden key with the tag {@link #TAG}, whose first part is a time of the agreed wall clock. This
 * index of each database's earliest one is derived from the keys. Changed under the group's exclusive lock.
 */
public final class Alarms {
    /** The lowest tag, so that a database's first hidden key is its earliest alarm. */
    public static final int TAG = 0;

    public static final long NEVER = DueHeap.NEVER;

    private final DatabaseMap<Earliest> byDatabase = new DatabaseMap<>();
    private final DueHeap<Earliest> heap = new DueHeap<>();
    private final Runnable onEarlier;

    private static final class Earliest extends DueHeap.Item {
        final int database;

        Earliest(int database) {
            this.database = database;
        }
    }

    /** @param onEarlier runs when a database's earliest alarm has become earlier */
    public Alarms(Runnable onEarlier) {
        this.onEarlier = onEarlier;
    }

    /** The time of an alarm; {@link #NEVER} for any other hidden key. */
    public static long timeOf(Bytes hiddenKey) {
        return hiddenKey.at(0) == TAG
                ? Key.ofBytes(hiddenKey.slice(1, hiddenKey.length())).firstNumber()
                : NEVER;
    }

    /** Records a database's earliest alarm, or {@link #NEVER}. */
    public void set(int database, long millis) {
        long before = of(database);
        if (millis == before) {
            return;
        }
        Earliest earliest = byDatabase.get(database);
        if (earliest == null) {
            earliest = new Earliest(database);
            byDatabase.put(database, earliest);
        }
        heap.schedule(earliest, millis);
        if (millis == NEVER) {
            var _ = byDatabase.remove(database);
        } else if (millis < before) {
            onEarlier.run();
        }
    }

    public long of(int database) {
        Earliest earliest = byDatabase.get(database);
        return earliest == null ? NEVER : earliest.dueMillis();
    }

    /** The earliest alarm of the databases that are not ignored. Its cost grows with the number of ignored ones. */
    public long earliest(IntPredicate isIgnored) {
        return heap.earliest(earliest -> isIgnored.test(earliest.database) ? NEVER : 0);
    }

    /** Visits the databases that have an alarm by this time, in no particular order. */
    public void forEachDue(long millis, IntConsumer action) {
        heap.forEachDue(millis, earliest -> action.accept(earliest.database));
    }
}
