// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.ByteWriter;

/**
 * The value of a key.
 *
 * <p>Changed only by the applier, under the group's exclusive lock; read under its shared lock. What a getter returns
 * stays valid after the lock is released only where its Javadoc says so.
 */
public interface Value {
    /** How many bytes of a string or of a long element count as one look: the work of visiting a short element. */
    int BYTES_AT_ONCE = 64;

    ValueType type();

    /** The name that OBJECT ENCODING answers: the encoding that Redis would use at this size and content. */
    String encodingName();

    /** How many elements {@link #encodingName} looks at. */
    default long encodingLooks() {
        return 0;
    }

    /** Whether this value holds nothing any more, so that its key must go; never true of a string. */
    boolean isEmpty();

    /**
     * This value as it is now, unaffected by later changes to this object; costs at most a copy of references, never of
     * contents, because contents that somebody else has do not change in place. A running snapshot keeps this of a
     * value that is about to change.
     */
    Value frozen();

    /**
     * About how many bytes of heap this value takes, without its key; a node's account of its memory adds these up.
     * Costs the same at any size, and follows from the content alone, so that a value read from a snapshot takes what
     * it took before.
     */
    long memoryBytes();

    /**
     * The work of going through this whole value, in looks: its number of elements, or more where they are long, since
     * each byte is compared or hashed.
     */
    default long looks(long elements) {
        return Math.max(elements, memoryBytes() / BYTES_AT_ONCE);
    }

    /**
     * When the next part of it ends by itself, as a field of a hash may, in the group's time; Long.MAX_VALUE when none
     * will.
     */
    default long nextEnd() {
        return Long.MAX_VALUE;
    }

    /** When the last part has ended, so that nothing is left of it; Long.MAX_VALUE when something stays. */
    default long lastEnd() {
        return Long.MAX_VALUE;
    }

    /** How many parts of it end by themselves; those that have ended count until they are removed. */
    default int endingParts() {
        return 0;
    }

    /** Removes parts that have ended by a time, the earliest first, at most so many; returns how many. */
    default int removeEnded(long nowMillis, int limit) {
        return 0;
    }

    /** Makes all of the group's times in it so much later, or earlier: it has come from a group with another time. */
    default void shiftTimes(long millis) {}

    /**
     * Writes the content for a snapshot or a digest: all that any command can show or pick from, in an order that is
     * the same on every replica, and nothing of how it happens to be laid out. The type's reader makes an equal value
     * of it. Layout that a command can show is content: a stream's blocks decide what {@code XTRIM ~} removes, so they
     * are written, and must be cut alike on every replica.
     *
     * <p>Only appends: of a large value, what was written before has been handed on already.
     */
    void writeTo(ByteWriter out);
}
