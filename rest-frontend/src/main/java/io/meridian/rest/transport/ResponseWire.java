// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Access;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/** Writes responses, either to an HTTP/1.1 connection or as the frames of one HTTP/2 stream. */
public interface ResponseWire {
    /** Sends 100 Continue. */
    void sendContinue(ChannelHandlerContext ctx);

    /**
     * Writes a complete response, without flushing it.
     *
     * @param sent completed once the response no longer occupies memory
     */
    void writeResponse(
            ChannelHandlerContext ctx,
            RestResponse response,
            RestRequest request,
            boolean keepAlive,
            ChannelPromise sent);

    /** Writes the head of a streamed response. {@link #writeChunk} sends its body. */
    void openStream(ChannelHandlerContext ctx, RestResponse head, RestRequest request);

    /**
     * Writes and flushes a chunk of a streamed response.
     *
     * @param isLast whether the connection or stream ends after this chunk
     */
    ChannelFuture writeChunk(ChannelHandlerContext ctx, ByteBuf bytes, boolean isLast);

    /**
     * Ends the connection or stream once everything that {@link #writeResponse} wrote is sent.
     *
     * @param isUnread whether the client may still be sending input that will not be read
     */
    void end(ChannelHandlerContext ctx, boolean isUnread);

    /** Aborts the connection or stream, after a protocol error or an internal error. */
    void fail(ChannelHandlerContext ctx, Throwable cause);

    /** Releases the budget for bodies and replies, after the connection or stream has closed. */
    default void onClosed() {}

    /** Tries to reserve budget for more bytes of a request body, until the connection or stream closes. */
    default boolean tryReserveBody(long bytes) {
        return true;
    }

    /** Whether requests are pipelined, so that reading must pause while too many are queued. */
    default boolean isPipelined() {
        return true;
    }

    /** Whether a request may start. */
    default boolean mayStart(boolean isAuthenticated) {
        return true;
    }

    /** Whether another response may be built. */
    default boolean mayRespond(boolean isAuthenticated) {
        return true;
    }

    /** Whether a reply of this size fits into the budget that is shared with the connection's other requests. */
    default boolean hasReplyBudget(long bytes) {
        return true;
    }

    /** Charges a reply to the budget, until the response is built or the stream closes. */
    default void reserveReply(long bytes) {}

    /** Records whether the request is blocked. Its replies must then not delay the requests that could unblock it. */
    default void setBlocked(boolean isBlocked) {}

    /**
     * Runs the action when budget may be available again, unless the stream closes first. Ignored if an action is
     * already waiting.
     */
    default void awaitBudget(Runnable later) {
        throw new IllegalStateException("this wire has no budget to wait for");
    }

    /** Runs when a session starts a request. */
    default void beforeCommands(RouterSession session, Access access) {}

    /** Runs just before the session's token is put into a response. */
    default void beforeResponse(RouterSession session, Access access) {}
}
