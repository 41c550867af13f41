// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.rest.message.RestErrors;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An HTTP/2 codec that names the limit when it refuses oversized headers, and is silent after a connection error. */
final class HeaderLimitCodec extends Http2FrameCodec {
    /** Netty has no exception type for a header block that it refuses to buffer. */
    private static final String BLOCK_TOO_LARGE = "Header size exceeded";

    private final String refusal;
    private boolean hasFailed;

    HeaderLimitCodec(Http2ConnectionEncoder encoder, Http2ConnectionDecoder decoder, Http2Settings settings) {
        super(encoder, decoder, settings, false, true);
        this.refusal = RestErrors.headerTooLarge(Objects.requireNonNull(settings.maxHeaderListSize()));
    }

    @Override
    protected void handleServerHeaderDecodeSizeError(ChannelHandlerContext ctx, Http2Stream stream) {
        Http2Headers headers = new DefaultHttp2Headers()
                .status(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.codeAsText())
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
        var body = ByteBufUtil.writeAscii(ctx.alloc(), "{\"error\":\"" + refusal + "\"}");
        var _ = encoder().writeHeaders(ctx, stream.id(), headers, 0, false, ctx.newPromise());
        var _ = encoder().writeData(ctx, stream.id(), body, 0, true, ctx.newPromise());
        // A reset drops unsent data. Without an error code, it tells the client to keep the response (RFC 9113 §8.1).
        flush(ctx);
        var _ = resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise());
    }

    /** Until a failed connection has closed, Netty would queue a reset for each further request, without a limit. */
    @Override
    public void onError(ChannelHandlerContext ctx, boolean isOutbound, Throwable cause) {
        if (!hasFailed) {
            super.onError(ctx, isOutbound, cause);
        }
    }

    /** A block that is not decoded leaves the compression state unknown, so only GOAWAY can name the limit. */
    @Override
    protected void onConnectionError(
            ChannelHandlerContext ctx, boolean isOutbound, Throwable cause, @Nullable Http2Exception error) {
        hasFailed = true;
        if (!isOutbound && error != null && String.valueOf(error.getMessage()).startsWith(BLOCK_TOO_LARGE)) {
            // The connection closes once this is sent.
            var _ = goAway(
                    ctx,
                    connection().remote().lastStreamCreated(),
                    error.error().code(),
                    ByteBufUtil.writeAscii(ctx.alloc(), refusal),
                    ctx.newPromise());
            flush(ctx);
        } else {
            super.onConnectionError(ctx, isOutbound, cause, error);
        }
    }
}
