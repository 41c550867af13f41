// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.Bytes;
import io.meridian.queue.destination.Destination;
import io.meridian.time.NodeClock;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection to one checked address. It carries one request at a time, and runs on its event loop. */
final class Connection extends ChannelInboundHandlerAdapter {
    /**
     * Limit (messages): Destination's response: headers | {HEADER_BYTES_MAX} | The attempt fails, unless the status is
     * 2xx
     */
    static final int HEADER_BYTES_MAX = 32 << 10;

    private static final int CHUNK_BYTES = 64 << 10;
    /** Each request in flight may hold a copy of this much of its body. It is the size of a TLS record. */
    private static final int WRITE_BYTES = 16 << 10;
    /** Busy connections are replaced too, so that deliveries follow a change in DNS. */
    private static final long LIFETIME_NANOS = TimeUnit.MINUTES.toNanos(5);
    /**
     * A server's close of an idle connection can race with a request. It then arrives within this time, which allows
     * for one retransmission.
     */
    private static final long STALE_CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What the decoding of a head or a chunk counts as, so that a flood of tiny ones is throttled too. */
    private static final int PART_BYTES = 256;

    /** Receives the response to the current request. */
    interface Listener {
        void received(HttpObject part);

        void closed(@Nullable Throwable cause);
    }

    private final NodeClock clock;
    private final ConnectionPool pool;
    private final DiscardRate discardRate;
    private final ConnectionPool.Key key;
    private final InetAddress address;
    private final Channel channel;
    private final ChannelFuture connected;
    private final long openedNanos;

    private @Nullable Listener listener;
    private long expiryNanos;
    private int requests;
    private boolean isHeadRequest;
    private boolean isWritten;
    private long progressNanos;
    private boolean hasResponseBytes;
    private boolean wantsToRead = true;
    private boolean isThrottled;
    /** The bytes read and not yet charged to the {@link DiscardRate}. Negative while the response is within its own. */
    private long unchargedBytes;

    /** Starts to connect. The address is used as it is: nothing is resolved again. */
    Connection(SendLoop loop, ConnectionPool.Key key, InetAddress address, int timeoutMillis) {
        this.clock = loop.clock();
        this.openedNanos = clock.nanos();
        this.pool = loop.pool();
        this.discardRate = loop.discardRate();
        this.key = key;
        this.address = address;
        this.connected = new Bootstrap()
                .group(loop.thread())
                .channel(NioSocketChannel.class)
                .disableResolver()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .option(ChannelOption.SO_KEEPALIVE, true)
                // A receiver may respond and close before it has read the body. Its response must still be read.
                .option(ChannelOption.AUTO_CLOSE, false)
                .handler(this)
                .connect(new InetSocketAddress(address, key.port()));
        this.channel = connected.channel();
    }

    ChannelFuture connected() {
        return connected;
    }

    Future<Channel> startTls(TlsClient tls, Destination destination, long timeoutMillis) {
        SslHandler handler = tls.newHandler(channel.alloc(), destination);
        handler.setHandshakeTimeoutMillis(timeoutMillis);
        channel.pipeline().addFirst(handler);
        return handler.handshakeFuture();
    }

    ConnectionPool.Key key() {
        return key;
    }

    InetAddress address() {
        return address;
    }

    /** @param keptBytesMax how much of the response is read without throttling */
    void send(SignedRequest request, int keptBytesMax, Listener responseListener) {
        if (requests++ == 0) {
            channel.pipeline().addBefore(channel.pipeline().context(this).name(), null, new Decoder());
        }
        listener = responseListener;
        isHeadRequest = request.isHead();
        isWritten = false;
        progressNanos = clock.nanos();
        hasResponseBytes = false;
        unchargedBytes = -keptBytesMax;
        write(request.head(), request.body());
    }

    /** Writes one chunk, and the next when the socket has taken it, so that a slow reader holds only one copy. */
    private void write(Bytes prefix, Bytes body) {
        int length = Math.min(body.length(), WRITE_BYTES);
        ByteBuf chunk = channel.alloc()
                .ioBuffer(prefix.length() + length)
                .writeBytes(prefix.array(), prefix.offset(), prefix.length())
                .writeBytes(body.array(), body.offset(), length);
        // A failed write needs no handling: reading then finds the response, or the end of the connection.
        channel.writeAndFlush(chunk).addListener(written -> {
            if (written.isSuccess()) {
                progressNanos = clock.nanos();
                isWritten = length == body.length();
                if (!isWritten && listener != null) {
                    write(Bytes.EMPTY, body.slice(length, body.length()));
                }
            }
        });
    }

    boolean isOpen() {
        return channel.isActive();
    }

    boolean isWritten() {
        return isWritten;
    }

    /** Whether the socket has taken nothing of an incomplete request for this long. */
    boolean isStalledFor(long millis) {
        return !isWritten && clock.nanos() - progressNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
    }

    boolean hasResponseBytes() {
        return hasResponseBytes;
    }

    /**
     * Whether a close at this moment is explained by the receiver having given up the idle connection. A later close
     * means that it had the request and failed on it.
     */
    boolean mayHaveBeenStale() {
        return requests > 1 && (!isWritten || clock.nanos() - progressNanos < STALE_CLOSE_NANOS);
    }

    void setReading(boolean isReading) {
        wantsToRead = isReading;
        channel.config().setAutoRead(wantsToRead && !isThrottled);
    }

    private void throttle() {
        if (listener == null || isThrottled || unchargedBytes < CHUNK_BYTES) {
            return;
        }
        long pauseNanos = discardRate.pauseNanosFor(key.database(), unchargedBytes);
        unchargedBytes = 0;
        setThrottled(true);
        var _ = channel.eventLoop().schedule(() -> setThrottled(false), pauseNanos, TimeUnit.NANOSECONDS);
    }

    private void setThrottled(boolean throttled) {
        isThrottled = throttled;
        setReading(wantsToRead);
    }

    /** Returns the connection to the pool after a complete response. */
    void release(long idleMillis) {
        listener = null;
        expiryNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(idleMillis);
        setReading(true);
        pool.put(this);
    }

    boolean isUsable() {
        long now = clock.nanos();
        return isWritten && isOpen() && now - expiryNanos < 0 && now - openedNanos < LIFETIME_NANOS;
    }

    /** Closes the connection without telling the listener. */
    void close() {
        listener = null;
        pool.remove(this);
        // A channel whose socket could not be created has no event loop to close it on.
        if (channel.isRegistered()) {
            var _ = channel.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (listener != null && message instanceof HttpObject part) {
                unchargedBytes += PART_BYTES;
                listener.received(part);
            } else {
                close();
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        ended(null);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ended(cause);
    }

    private void ended(@Nullable Throwable cause) {
        Listener waiting = listener;
        close();
        if (waiting != null) {
            waiting.closed(cause);
        }
    }

    /** Accepts what lenient clients do. Strict parsing protects a proxy's next hop, and there is none here. */
    private final class Decoder extends HttpResponseDecoder {
        Decoder() {
            super(new HttpDecoderConfig()
                    .setMaxHeaderSize(HEADER_BYTES_MAX)
                    .setMaxChunkSize(CHUNK_BYTES)
                    .setValidateHeaders(false)
                    .setStrictLineParsing(false)
                    .setAllowDuplicateContentLengths(true)
                    .setUseRfc9112TransferEncoding(false));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
            hasResponseBytes = true;
            if (listener == null) {
                // Bytes that answer no request would be taken for the start of the next response.
                ReferenceCountUtil.release(bytes);
                close();
            } else {
                unchargedBytes += ((ByteBuf) bytes).readableBytes();
                super.channelRead(context, bytes);
                throttle();
            }
        }

        @Override
        protected boolean isContentAlwaysEmpty(HttpMessage message) {
            return isHeadRequest || super.isContentAlwaysEmpty(message);
        }
    }
}
