// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a connection is reset right after a response, as it is when the peer closes it with the response
 * unread. It removes itself from the pipeline once it knows. Confined to the event loop.
 */
public final class ResetWatcher extends ChannelInboundHandlerAdapter {
    /** A later reset says little about the response, because load balancers also reset idle connections. */
    private static final long WATCH_MILLIS = 2_000;

    private final CompletableFuture<Boolean> isReset;

    public ResetWatcher(CompletableFuture<Boolean> isReset) {
        this.isReset = isReset;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        var timeout = ctx.executor().schedule(() -> finish(ctx, false), WATCH_MILLIS, TimeUnit.MILLISECONDS);
        var _ = isReset.thenRun(() -> timeout.cancel(false));
    }

    /** A client that sends its next request has read the response. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        finish(ctx, false);
        ctx.fireChannelRead(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        finish(ctx, cause instanceof IOException);
        ctx.fireExceptionCaught(cause);
    }

    /** A closed channel removes all its handlers. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        isReset.complete(false);
    }

    private void finish(ChannelHandlerContext ctx, boolean result) {
        if (isReset.complete(result)) {
            ctx.pipeline().remove(this);
        }
    }
}
