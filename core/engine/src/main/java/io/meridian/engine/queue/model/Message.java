// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * The part of a stored message that never changes.
 *
 * @param number unique in its database, and increasing
 * @param nonce makes the id unique across databases, and after a failover or a restore has reused the number
 * @param parent for a callback, the message that keeps its place in a FIFO queue until this one has finished
 * @param isDelayed whether its due time was computed from a delay, and so must be corrected if the clock was wrong
 */
public record Message(
        long number,
        long nonce,
        long createdMillis,
        long notBeforeMillis,
        long parent,
        MessageSpec spec,
        boolean isDelayed) {
    private static final String PREFIX = "msg_";

    /** A message for a fixed time. */
    public Message(long number, long nonce, long createdMillis, long notBeforeMillis, long parent, MessageSpec spec) {
        this(number, nonce, createdMillis, notBeforeMillis, parent, spec, false);
    }

    public String id() {
        return Ids.of(PREFIX, nonce, number);
    }

    public Message withSpec(MessageSpec other) {
        return new Message(number, nonce, createdMillis, notBeforeMillis, parent, other, isDelayed);
    }

    /** The number in an id; 0 if the id is malformed. */
    public static long numberOf(String id) {
        return Ids.numberOf(PREFIX, id);
    }
}
