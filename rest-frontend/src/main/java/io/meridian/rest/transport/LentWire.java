// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.engine.Casing;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.HashMap;
import java.util.Map;

/** Writes one response to an HTTP/1.1 connection that another port has lent. Confined to the event loop. */
public final class LentWire implements ResponseWire {
    private final Map<String, String> headers = new HashMap<>(Map.of("cache-control", "no-store"));
    private final Runnable giveBack;
    private boolean isReusable;
    private boolean hasPromisedKeepAlive;

    /**
     * Creates the wire of one request.
     *
     * @param headers added to the response
     * @param giveBack runs once the response is sent, if the connection stays open
     */
    public LentWire(Map<String, String> headers, Runnable giveBack) {
        headers.forEach((name, value) -> this.headers.put(Casing.lower(name), value));
        this.giveBack = giveBack;
    }

    /** Sets whether the connection can carry another request. At first it cannot, because a body may be unread. */
    public void setReusable(boolean reusable) {
        isReusable = reusable;
    }

    @Override
    public void sendContinue(ChannelHandlerContext ctx) {
        Http1Wire.INSTANCE.sendContinue(ctx);
    }

    @Override
    public void writeResponse(
            ChannelHandlerContext ctx,
            RestResponse response,
            RestRequest request,
            boolean keepAlive,
            ChannelPromise sent) {
        hasPromisedKeepAlive = isReusable;
        Http1Wire.INSTANCE.writeResponse(ctx, response.withHeaders(headers), request, isReusable, sent);
    }

    @Override
    public void openStream(ChannelHandlerContext ctx, RestResponse head, RestRequest request) {
        Http1Wire.INSTANCE.openStream(ctx, head.withHeaders(headers), request);
    }

    @Override
    public ChannelFuture writeChunk(ChannelHandlerContext ctx, ByteBuf bytes, boolean isLast) {
        return Http1Wire.INSTANCE.writeChunk(ctx, bytes, isLast);
    }

    @Override
    public void end(ChannelHandlerContext ctx, boolean isUnread) {
        var _ = ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (sent.isSuccess() && hasPromisedKeepAlive && isReusable) {
                giveBack.run();
            } else {
                Http1Wire.INSTANCE.end(ctx, true);
            }
        });
    }

    @Override
    public void fail(ChannelHandlerContext ctx, Throwable cause) {
        Http1Wire.INSTANCE.fail(ctx, cause);
    }
}
