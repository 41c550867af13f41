// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

/** What a {@link RespConnection} does with the bytes that its client sends. */
enum InputStage {
    /** Commands are taken as they come. */
    OPEN,
    /** No command is taken until {@link RespConnection#resume}. */
    PAUSED,
    /** No command is taken until the other connections of the loop had their turn. */
    YIELDING,
    /**
     * No command is taken until the node has room for the long one that has begun to come. Behind a command that
     * waits, the room is not asked for before {@link RespConnection#resume}.
     */
    CROWDED,
    /**
     * No command is taken any more: input is dropped, and the connection closes once the replies so far are
     * written.
     */
    ENDED,
    /** As ENDED, but the client has most likely more on its way, and is to read why it was refused. */
    REFUSED,
    /** All replies are written, and this side has ended: input is dropped. */
    LINGERING;

    boolean isOver() {
        return compareTo(ENDED) >= 0;
    }
}
