// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.nio.ByteBuffer;

/**
 * A change to an entry that is already in a segment.
 *
 * @param head replaces the first bytes of its content
 * @param tail follows its content
 */
record Amendment(ByteBuffer head, ByteBuffer tail) {
    /** The change from one content to another, which must not be shorter. */
    static Amendment between(ByteBuffer original, ByteBuffer amended) {
        int length = original.remaining();
        int headBytes = length;
        while (headBytes > 0
                && original.get(original.position() + headBytes - 1)
                        == amended.get(amended.position() + headBytes - 1)) {
            headBytes--;
        }
        return new Amendment(
                copy(amended, amended.position(), headBytes),
                copy(amended, amended.position() + length, amended.remaining() - length));
    }

    private static ByteBuffer copy(ByteBuffer from, int start, int length) {
        return ByteBuffer.allocate(length).put(0, from, start, length);
    }

    static Amendment read(ByteBuffer in) {
        int headBytes = in.getInt();
        int tailBytes = in.getInt();
        int start = in.position();
        in.position(start + headBytes + tailBytes);
        return new Amendment(copy(in, start, headBytes), copy(in, start + headBytes, tailBytes));
    }

    /** The length of what {@link #write} writes. */
    int bytes() {
        return 2 * Integer.BYTES + head.remaining() + tail.remaining();
    }

    void write(ByteBuffer out) {
        out.putInt(head.remaining())
                .putInt(tail.remaining())
                .put(head.duplicate())
                .put(tail.duplicate());
    }

    LogRecord applyTo(LogRecord record) {
        ByteBuffer content = ByteBuffer.allocate(record.content().remaining() + tail.remaining())
                .put(record.content().duplicate())
                .put(tail.duplicate())
                .put(0, head, 0, head.remaining());
        return new LogRecord(record.index(), record.term(), record.isRaftInternal(), content.flip());
    }
}
