// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.ByteWriter;

/**
 * The value of a key.
 *
 * <p>Only the applier changes it, under the group's exclusive lock; it is read under the shared lock. A getter's result
 * stays valid after the lock is released only if its Javadoc says so.
 *
 * <p>Limit (commands): Whole hash, list, set, sorted set, stream or JSON document | Its database's memory | Writes fail
 * with {@code OOM}. Read a value that is longer than a reply in parts
 */
public interface Value {
    /** How many bytes of a string or long element count as one work unit, the cost of visiting a short element. */
    int BYTES_PER_WORK_UNIT = 64;

    ValueType type();

    /** The name that OBJECT ENCODING returns: the encoding that Redis would use for this size and content. */
    String encodingName();

    /** The work units that {@link #encodingName} costs. */
    default long encodingWorkUnits() {
        return 0;
    }

    /** Whether the value is empty, so that its key must be removed; never true for a string. */
    boolean isEmpty();

    /**
     * A copy that later changes do not affect, which a running snapshot keeps before a value changes.
     *
     * <p>It copies at most references, never contents, because shared contents do not change in place.
     */
    Value frozen();

    /**
     * A copy of the same type for commands to use. It has the indexes that {@link #frozen} may omit, whose rebuilding
     * would stall the first lookup.
     */
    default Value duplicate() {
        return frozen();
    }

    /**
     * Records in the log how to return this object to its present state, including its order and encoding.
     *
     * <p>Scripts call it for every value that they change, so it must not copy a large one: the value's structures
     * record the inverses of their changes until the log ends.
     */
    void checkpoint(UndoLog log);

    /** About the most heap bytes that a {@link #duplicate} takes, besides the contents that it shares. */
    default long duplicateBytes() {
        return memoryBytes();
    }

    /**
     * The approximate heap bytes of this value, excluding its key, for memory accounting.
     *
     * <p>It takes constant time and depends only on the content, so a value loaded from a snapshot has the same size as
     * before.
     */
    long memoryBytes();

    /**
     * The work units for visiting the whole value: its element count, or more for long elements, since each byte is
     * compared or hashed.
     */
    default long workUnits(long elements) {
        return Math.max(elements, memoryBytes() / BYTES_PER_WORK_UNIT);
    }

    /** The work units of a command that copies or searches the whole value. */
    default long scanWorkUnits() {
        return workUnits(0);
    }

    /** When the next hash field expires, in group time; Long.MAX_VALUE if none does. */
    default long nextFieldExpiry() {
        return Long.MAX_VALUE;
    }

    /** When the last field expires and leaves the value empty; Long.MAX_VALUE if some field never expires. */
    default long lastFieldExpiry() {
        return Long.MAX_VALUE;
    }

    /** The number of fields with an expiry, including expired ones that are not removed yet. */
    default int expiringFieldCount() {
        return 0;
    }

    /** Removes at most {@code limit} expired fields, earliest first; returns how many it removed. */
    default int removeExpired(long nowMillis, int limit) {
        return 0;
    }

    /** Shifts all group times in the value, after it has moved from a group with a different clock offset. */
    default void shiftTimes(long millis) {}

    /**
     * Writes the content for a snapshot or digest, from which the type's reader builds an equal value.
     *
     * <p>It writes everything that a command can observe, in the same order on every replica, and nothing about
     * incidental layout. Observable layout counts as content: a stream's blocks decide what {@code XTRIM ~} removes, so
     * they are written and must be split identically on every replica.
     *
     * <p>It may only append, because earlier output of a large value may already have been flushed.
     */
    void writeTo(ByteWriter out);
}
