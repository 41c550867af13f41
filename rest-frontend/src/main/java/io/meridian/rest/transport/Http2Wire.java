// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.rest.message.ResponseEncoder;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Access;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes the single response of one HTTP/2 stream. */
final class Http2Wire implements ResponseWire {
    /** How long a client may keep sending its request after it was answered. */
    private static final int LINGER_MILLIS = 1_000;

    private final Http2Streams streams;
    // The write of the response's last frame, once there is one.
    private @Nullable ChannelFuture last;
    private @Nullable Runnable waiter;
    // The bytes of unencoded replies that are charged to the connection for this stream.
    private long replyBytes;
    // The share of the request body in the budget of the connection.
    private long bodyBytes;
    // The part of those bytes that is held while the request is blocked.
    private long blockedBytes;
    private boolean isClosed;

    Http2Wire(Http2Streams streams) {
        this.streams = streams;
    }

    @Override
    public void sendContinue(ChannelHandlerContext ctx) {
        var _ = ctx.writeAndFlush(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers(false).status("100"), false));
    }

    @Override
    public void writeResponse(
            ChannelHandlerContext ctx,
            RestResponse response,
            RestRequest request,
            boolean keepAlive,
            ChannelPromise sent) {
        ResponseEncoder.Content content = ResponseEncoder.Content.of(response, request);
        Http2Headers headers =
                new DefaultHttp2Headers(false).status(response.status().codeAsText());
        if (!response.contentType().isEmpty()) {
            headers.add("content-type", response.contentType());
        }
        ResponseEncoder.fields((name, value) -> headers.add(name, value), response, request, content);
        byte[] body = content.bytes();
        boolean hasNoBody = body.length == 0 || request.method().equals(HttpMethod.HEAD);
        int size = Http2Streams.HEAD_BYTES + (hasNoBody ? 0 : body.length);
        streams.addUnsent(size);
        releaseReplies();
        // The client may send its next request before this stream has closed.
        releaseBody();
        ChannelFuture head = ctx.write(new DefaultHttp2HeadersFrame(headers, hasNoBody));
        ChannelFuture end = hasNoBody ? head : ctx.write(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(body), true));
        last = end.addListener(written -> {
            // A void promise would report a failure as an exception of the stream.
            var _ = written.isSuccess() ? sent.trySuccess() : sent.cancel(false);
            streams.removeUnsent(size, written.isSuccess());
        });
    }

    @Override
    public void openStream(ChannelHandlerContext ctx, RestResponse head, RestRequest request) {
        Http2Headers headers =
                new DefaultHttp2Headers(false).status(head.status().codeAsText());
        headers.add("content-type", head.contentType());
        ResponseEncoder.fields(
                (name, value) -> headers.add(name, value), head, request, ResponseEncoder.Content.STREAMED);
        var _ = ctx.write(new DefaultHttp2HeadersFrame(headers, false));
    }

    @Override
    public ChannelFuture writeChunk(ChannelHandlerContext ctx, ByteBuf bytes, boolean isLast) {
        int size = bytes.readableBytes();
        streams.addUnsent(size);
        ChannelFuture chunk = ctx.writeAndFlush(new DefaultHttp2DataFrame(bytes, isLast))
                .addListener(written -> streams.removeUnsent(size, written.isSuccess()));
        if (isLast) {
            last = chunk;
        }
        return chunk;
    }

    @Override
    public void end(ChannelHandlerContext ctx, boolean isUnread) {
        var _ = Objects.requireNonNull(last).addListener(written -> {
            if (written.isSuccess() && isStillSending(ctx)) {
                // Delay the reset: if it arrives together with the response, curl reports an error and shows no
                // response.
                var _ = ctx.executor()
                        .schedule(
                                () -> {
                                    // The response is complete but the request is not. NO_ERROR asks the client to stop
                                    // sending (RFC 9113 §8.1).
                                    if (isStillSending(ctx)) {
                                        reset(ctx, Http2Error.NO_ERROR);
                                    }
                                },
                                LINGER_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
        });
    }

    private static boolean isStillSending(ChannelHandlerContext ctx) {
        return ctx.channel() instanceof Http2StreamChannel stream
                && stream.stream().state() == Http2Stream.State.HALF_CLOSED_LOCAL;
    }

    @Override
    public void fail(ChannelHandlerContext ctx, Throwable cause) {
        Http2Exception known = Http2CodecUtil.getEmbeddedHttp2Exception(cause);
        reset(
                ctx,
                known != null
                        ? known.error()
                        : cause instanceof DecoderException ? Http2Error.PROTOCOL_ERROR : Http2Error.INTERNAL_ERROR);
    }

    private static void reset(ChannelHandlerContext ctx, Http2Error error) {
        var _ = ctx.writeAndFlush(new DefaultHttp2ResetFrame(error)).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public boolean tryReserveBody(long bytes) {
        boolean isReserved = streams.tryReserveBody(bytes);
        bodyBytes += isReserved ? bytes : 0;
        return isReserved;
    }

    private void releaseBody() {
        streams.releaseBody(bodyBytes);
        bodyBytes = 0;
    }

    @Override
    public void onClosed() {
        isClosed = true;
        if (waiter != null) {
            streams.cancelWait(waiter);
            waiter = null;
        }
        releaseBody();
        releaseReplies();
        streams.resume();
    }

    @Override
    public void setBlocked(boolean isBlocked) {
        long now = isBlocked ? replyBytes : 0;
        long more = now - blockedBytes;
        if (more != 0) {
            blockedBytes = now;
            streams.adjustBlocked(more);
        }
    }

    private void releaseReplies() {
        setBlocked(false);
        streams.releaseReplies(replyBytes);
        replyBytes = 0;
    }

    /**
     * False, because a stream has its own flow-control window, and suspending reads would also block the client's
     * window updates.
     */
    @Override
    public boolean isPipelined() {
        return false;
    }

    @Override
    public boolean mayStart(boolean isAuthenticated) {
        return waiter == null && streams.mayStart(isAuthenticated);
    }

    @Override
    public boolean mayRespond(boolean isAuthenticated) {
        return waiter == null && streams.mayRespond(isAuthenticated);
    }

    @Override
    public boolean hasReplyBudget(long bytes) {
        return streams.hasReplyBudget(bytes);
    }

    @Override
    public void reserveReply(long bytes) {
        // Replies that arrive after the stream has closed are discarded.
        if (!isClosed) {
            replyBytes += bytes;
            streams.reserveReply(bytes);
        }
    }

    @Override
    public void awaitBudget(Runnable later) {
        if (waiter == null && !isClosed) {
            waiter = () -> {
                waiter = null;
                later.run();
            };
            streams.await(waiter);
        }
    }

    @Override
    public void beforeCommands(RouterSession session, Access access) {
        streams.onRequest(session, access);
    }

    @Override
    public void beforeResponse(RouterSession session, Access access) {
        streams.onResponse(session, access);
    }
}
