// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Session.ReplyMode;

/**
 * A session's connection, as the router sees it. It is used on the event loop; {@link #kill}, the addresses and the
 * buffer sizes may be used from any thread.
 */
public interface Connection {
    /** The client's address, as {@code "127.0.0.1:51312"}. */
    String remoteAddress();

    String localAddress();

    /** What a database checks besides the credential. Over HTTP it is that of the last request with commands. */
    default ClientOrigin origin() {
        return ClientOrigin.UNKNOWN;
    }

    /** Who acts as the session's user, for the audit log; empty if the client has that user's own credential. */
    default String actor() {
        return "";
    }

    /** Whether a service is working on a request, and so may yet send commands. A stopping node waits for it. */
    default boolean hasRunningHandler() {
        return false;
    }

    /** Closes the connection after the pending replies are written. */
    void closeAfterReply();

    /** Closes the connection after the pending replies are written, without answering the blocked command. */
    default void closeWithoutReply() {
        closeAfterReply();
    }

    /** Closes the connection immediately; may be called from any thread. */
    void kill();

    void replies(ReplyMode mode);

    /** The sizes of the connection's buffers. May be called from any thread, so the result is approximate. */
    default Buffered buffered() {
        return Buffered.NOTHING;
    }

    /**
     * The bytes that a connection buffers.
     *
     * @param input commands that have not been accepted yet
     * @param freeInput the unused capacity of the input buffer
     * @param output replies that the client has not read yet
     */
    record Buffered(long input, long freeInput, long output) {
        static final Buffered NOTHING = new Buffered(0, 0, 0);
    }

    /** Sends a push message after the replies to all accepted commands. Does nothing if the client is gone. */
    void push(Reply message);

    /** Ends backpressure: the frontend offers the pending command again, or starts the request that had to wait. */
    void resume();
}
