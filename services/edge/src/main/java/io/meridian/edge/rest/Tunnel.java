// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to an origin's RESP port that {@code MERIDIAN EDGE HTTP} has turned into one of its REST server. It
 * carries one request at a time. Confined to the event loop.
 */
final class Tunnel extends SimpleChannelInboundHandler<Object> {
    private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);
    private static final byte[] OPEN =
            "*3\r\n$8\r\nMERIDIAN\r\n$4\r\nEDGE\r\n$4\r\nHTTP\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int REPLY_BYTES_MAX = 1024;
    private static final int HEADER_BYTES_MAX = 64 * 1024;

    /** Well below an origin's default idle timeout: a write that crosses the origin's close has an unknown outcome. */
    private static final int IDLE_SECONDS = 30;

    /**
     * How many idle periods a request may pass in silence. A silent origin is given up much sooner, but behind a load
     * balancer only this one connection may be dead.
     */
    private static final int SILENT_PERIODS_MAX = 4;

    /** Receives the response to a request. */
    interface Listener {
        void onHead(HttpResponse head);

        /** The tunnel releases the buffer. */
        void onContent(ByteBuf bytes, boolean isLast);

        void onWritable();

        /** The tunnel has closed before the end of the response. */
        void onLost();
    }

    private final Channel channel;
    private final Promise<Tunnel> opened;
    private @Nullable Listener listener;
    private boolean expectsNoBody;
    private boolean keepsAlive;
    private int silentPeriods;

    private Tunnel(Channel channel, Promise<Tunnel> opened) {
        this.channel = channel;
        this.opened = opened;
    }

    /**
     * Turns a new connection into a tunnel. No request is sent before the origin has agreed, so that a failure up to
     * then leaves no doubt about a write.
     */
    static void open(Channel channel, Promise<Tunnel> opened) {
        Tunnel tunnel = new Tunnel(channel, opened);
        channel.pipeline()
                .addLast(new IdleStateHandler(0, 0, IDLE_SECONDS), new LineBasedFrameDecoder(REPLY_BYTES_MAX), tunnel);
        var _ = channel.closeFuture()
                .addListener(_ -> opened.tryFailure(new IOException("the origin closed the connection")));
        tunnel.write(Unpooled.wrappedBuffer(OPEN));
        channel.flush();
    }

    Channel channel() {
        return channel;
    }

    /**
     * Starts a request, whose bytes follow with {@link #write}.
     *
     * @param isHead whether its method is HEAD
     */
    void begin(Listener to, boolean isHead) {
        listener = to;
        expectsNoBody = isHead;
        keepsAlive = false;
    }

    void write(ByteBuf bytes) {
        var _ = channel.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /** Whether the origin will take another request after its last response. */
    boolean keepsAlive() {
        return keepsAlive;
    }

    /** Closes the tunnel without telling its listener. The origin sees a client disconnect. */
    void close() {
        listener = null;
        var _ = channel.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Object message) throws IOException {
        if (!opened.isDone()) {
            onReply(ctx, ((ByteBuf) message).toString(StandardCharsets.UTF_8));
            return;
        }
        Listener to = listener;
        if (to == null
                || !(message instanceof HttpObject part)
                || part.decoderResult().isFailure()) {
            throw new IOException("unexpected or malformed response");
        }
        if (part instanceof HttpResponse head) {
            keepsAlive = HttpUtil.isKeepAlive(head);
            to.onHead(head);
        } else if (part instanceof HttpContent content) {
            boolean isLast = content instanceof LastHttpContent;
            if (isLast) {
                listener = null;
            }
            to.onContent(content.content(), isLast);
        }
    }

    private void onReply(ChannelHandlerContext ctx, String line) throws IOException {
        if (!line.equals("+OK")) {
            throw new IOException("the origin refused the tunnel: " + line.replaceFirst("^-", ""));
        }
        ctx.pipeline().replace(LineBasedFrameDecoder.class, null, new Decoder());
        opened.setSuccess(this);
    }

    private final class Decoder extends HttpResponseDecoder {
        Decoder() {
            super(new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES_MAX).setMaxChunkSize(HEADER_BYTES_MAX));
        }

        @Override
        protected boolean isContentAlwaysEmpty(HttpMessage message) {
            return expectsNoBody || super.isContentAlwaysEmpty(message);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (listener != null && channel.isWritable()) {
            listener.onWritable();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        // While reading is paused, the client's own timeout applies.
        if (event instanceof IdleStateEvent idle && channel.config().isAutoRead()) {
            silentPeriods = idle.isFirst() ? 1 : silentPeriods + 1;
            if (listener == null || silentPeriods >= SILENT_PERIODS_MAX) {
                var _ = ctx.close();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        Listener to = listener;
        listener = null;
        if (to != null) {
            to.onLost();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("closing the tunnel to {}: {}", channel.remoteAddress(), cause.toString());
        } else {
            LOG.warn("closing the tunnel to {}", channel.remoteAddress(), cause);
        }
        opened.tryFailure(cause);
        var _ = ctx.close();
    }
}
