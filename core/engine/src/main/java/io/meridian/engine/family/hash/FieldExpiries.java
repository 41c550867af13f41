// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hash;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.UndoLog;

/**
 * The expiry times of a hash's fields, in group time and in ascending order. Fields without an expiry are not included.
 */
sealed interface FieldExpiries permits ListpackExpiries, HashtableExpiries {
    /** The keyspace's extra bytes for a key with expiring fields: a larger entry, and a slot in the expiry index. */
    int KEY_BYTES = 16 + 16;

    int size();

    /** The expiry time at a 0-based rank; {@link KeyspaceView#NEVER} if the rank is out of range. */
    long at(int rank);

    /** The number of expiry times before the given time. */
    int countBefore(long millis);

    /** Removes this many of the earliest expiry times. */
    void removeFirst(int count);

    /** A copy that is unaffected by later changes. */
    FieldExpiries copy();

    /** A copy with the guarantees of {@link io.meridian.engine.value.Value#duplicate}. */
    default FieldExpiries duplicate() {
        return copy();
    }

    /** See {@link io.meridian.engine.value.Value#checkpoint}. */
    void checkpoint(UndoLog log);

    /** The heap size, as {@link io.meridian.engine.value.Value#memoryBytes} counts it. */
    long memoryBytes();

    void writeTo(ByteWriter out);
}
