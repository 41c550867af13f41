// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.HexFormat;

/**
 * The part of a stored message that never changes.
 *
 * @param number unique in its database, and increasing
 * @param nonce makes the id unique across databases, and after a failover or a restore has reused the number
 * @param parent for a callback, the message that keeps its place in a FIFO queue until this one has finished
 * @param isDelayed whether its time was given as a delay, and so is wrong if the clock was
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
    private static final int DIGITS = 16;

    /** A message for a fixed time. */
    public Message(long number, long nonce, long createdMillis, long notBeforeMillis, long parent, MessageSpec spec) {
        this(number, nonce, createdMillis, notBeforeMillis, parent, spec, false);
    }

    public String id() {
        return PREFIX + HexFormat.of().toHexDigits(nonce) + Long.toHexString(number);
    }

    public Message withSpec(MessageSpec other) {
        return new Message(number, nonce, createdMillis, notBeforeMillis, parent, other, isDelayed);
    }

    /** The number in an id; 0 if the id is malformed. */
    public static long numberOf(String id) {
        int start = PREFIX.length() + DIGITS;
        boolean isValid = id.length() > start
                && id.length() <= start + DIGITS
                && id.chars().skip(start).allMatch(HexFormat::isHexDigit);
        return isValid ? HexFormat.fromHexDigitsToLong(id, start, id.length()) : 0;
    }
}
