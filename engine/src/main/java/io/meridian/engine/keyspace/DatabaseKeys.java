// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.DueHeap;
import org.jspecify.annotations.Nullable;

/** The keys of one database in a group, with sums that follow every change. It is due at its earliest expiry. */
final class DatabaseKeys extends DueHeap.Item {
    final int id;

    /** By number; null for a numbered database without a table. */
    final @Nullable NumberedKeys[] numbered = new @Nullable NumberedKeys[GroupKeys.NUMBERS];

    private final Databases all;

    /** The number of keys, including expired ones. */
    long size;

    /** The heap bytes of the keys and values. */
    long bytes;

    /** The position in the list of {@link Databases}. */
    int listedAt;

    DatabaseKeys(int id, Databases all) {
        this.id = id;
        this.all = all;
    }

    /** Accounts for a change of the keys. */
    void count(long moreKeys, long moreBytes) {
        size += moreKeys;
        bytes += moreBytes;
        all.count(moreKeys, moreBytes);
    }

    /** Records that the earliest expiry of a numbered database has changed. */
    void reschedule() {
        long first = KeyspaceView.NEVER;
        for (NumberedKeys keys : numbered) {
            first = keys == null ? first : Math.min(first, keys.firstExpiry());
        }
        all.expiring.schedule(this, first);
    }

    boolean hasNoTable() {
        for (NumberedKeys keys : numbered) {
            if (keys != null) {
                return false;
            }
        }
        return true;
    }
}
