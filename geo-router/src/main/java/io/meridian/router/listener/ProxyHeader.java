// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the PROXY protocol header of a connection, records the client that it names, and removes itself. The later
 * handlers, TLS included, see the connection become active only then. Without a valid header it is closed.
 */
final class ProxyHeader extends ChannelInboundHandlerAdapter {
    static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf(ProxyHeader.class, "client");

    /** A proxy sends the header as soon as it has connected. */
    static final long TIMEOUT_MILLIS = 10_000;

    /**
     * Limit (resp): [PROXY protocol](../operations/security.md#proxy-protocol) header, also before HTTP |
     * {EXTENSION_BYTES_MAX} of extensions; {TIMEOUT_MILLIS} | The connection is closed
     */
    static final int EXTENSION_BYTES_MAX = 4_096;

    private static final Logger LOG = LoggerFactory.getLogger(ProxyHeader.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final AtomicLong NEXT_WARNING_NANOS = new AtomicLong(System.nanoTime());

    private @Nullable Future<?> timeout;

    private ProxyHeader() {}

    static void expect(ChannelPipeline pipeline) {
        pipeline.addLast(new HAProxyMessageDecoder(EXTENSION_BYTES_MAX, true), new ProxyHeader());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timeout = ctx.executor().schedule(() -> refuse(ctx), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            // The decoder may find another header in the input that follows an invalid one.
            if (message instanceof HAProxyMessage header && ctx.channel().isActive()) {
                record(ctx, header);
                ctx.pipeline().remove(this);
                ctx.fireChannelActive();
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    /** A health check (LOCAL, or UNKNOWN in version 1) names no client, so the proxy itself is the client. */
    private static void record(ChannelHandlerContext ctx, HAProxyMessage header) {
        HAProxyProxiedProtocol protocol = header.proxiedProtocol();
        if (header.command() == HAProxyCommand.LOCAL || protocol == HAProxyProxiedProtocol.UNKNOWN) {
            return;
        }
        if (protocol != HAProxyProxiedProtocol.TCP4 && protocol != HAProxyProxiedProtocol.TCP6) {
            throw new IllegalArgumentException("not a TCP client");
        }
        ctx.channel()
                .attr(CLIENT)
                .set(new InetSocketAddress(
                        Objects.requireNonNull(NetUtil.createInetAddressFromIpAddressString(header.sourceAddress())),
                        header.sourcePort()));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // The later handlers have read nothing yet.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            var _ = ctx.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            // A TCP health check ends with a reset.
            var _ = ctx.close();
        } else {
            refuse(ctx);
        }
    }

    /** The decoder's message is not logged, because it quotes the input, which may contain a password. */
    private static void refuse(ChannelHandlerContext ctx) {
        long now = System.nanoTime();
        long next = NEXT_WARNING_NANOS.get();
        if (now - next >= 0 && NEXT_WARNING_NANOS.compareAndSet(next, now + WARNING_NANOS)) {
            LOG.warn(
                    "closing a connection from {} to {}: a peer in proxies.trusted must start with a valid PROXY"
                            + " protocol header (logged once a minute at most)",
                    ClientPort.text(ctx.channel().remoteAddress()),
                    ClientPort.text(ctx.channel().localAddress()));
        }
        var _ = ctx.close();
    }
}
