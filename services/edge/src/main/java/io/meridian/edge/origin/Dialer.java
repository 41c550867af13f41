// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.meridian.edge.common.OriginAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Opens TCP and TLS connections to origins. Safe for any thread. */
final class Dialer {
    /** Shorter than the time after which common NAT gateways and load balancers forget an idle connection. */
    private static final int KEEPALIVE_IDLE_SECONDS = 30;

    private static final int KEEPALIVE_INTERVAL_SECONDS = 5;
    private static final int KEEPALIVE_PROBES = 3;

    private final @Nullable SslContext tls;
    private final int timeoutMillis;

    /**
     * @param authorities the CAs that sign the origins' certificates; empty for the JDK's trust store
     * @param timeout for connecting, and again for the TLS handshake
     */
    Dialer(List<OriginAddress> origins, List<X509Certificate> authorities, Duration timeout) throws SSLException {
        this.tls = origins.stream().anyMatch(OriginAddress::hasTls) ? tlsContext(authorities) : null;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
    }

    private static SslContext tlsContext(List<X509Certificate> authorities) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
        return (authorities.isEmpty() ? builder : builder.trustManager(authorities)).build();
    }

    /**
     * Connects, and completes on the loop once the origin's certificate has been checked.
     *
     * @param resolved one of the addresses of the origin's host
     */
    Future<Channel> connect(OriginAddress origin, InetAddress resolved, EventLoop loop) {
        Promise<Channel> ready = loop.newPromise();
        ChannelFuture connecting = bootstrap(loop)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (origin.hasTls()) {
                            channel.pipeline().addLast(tlsHandler(origin, channel), new Handshake(ready));
                        }
                    }
                })
                .connect(new InetSocketAddress(resolved, origin.at().port()));
        var _ = connecting.addListener(connected -> {
            if (!connected.isSuccess()) {
                ready.tryFailure(connected.cause());
            } else if (!origin.hasTls()) {
                ready.trySuccess(connecting.channel());
            }
        });
        return ready;
    }

    private Bootstrap bootstrap(EventLoop loop) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .disableResolver()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true);
        if (((IoEventLoop) loop).isIoType(NioIoHandler.class)) {
            return bootstrap.channel(NioSocketChannel.class);
        }
        return bootstrap
                .channel(EpollSocketChannel.class)
                .option(EpollChannelOption.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS)
                .option(EpollChannelOption.TCP_KEEPINTVL, KEEPALIVE_INTERVAL_SECONDS)
                .option(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
    }

    /** The host's name goes into the server name indication, and must be in the certificate. */
    private SslHandler tlsHandler(OriginAddress origin, Channel channel) {
        SslHandler handler = Objects.requireNonNull(tls)
                .newHandler(channel.alloc(), origin.at().host(), origin.at().port());
        handler.setHandshakeTimeoutMillis(timeoutMillis);
        return handler;
    }

    /** Reports the outcome of a TLS handshake. It stays after a failure, to absorb the exceptions that follow. */
    private static final class Handshake extends ChannelInboundHandlerAdapter {
        private final Promise<Channel> ready;

        Handshake(Promise<Channel> ready) {
            this.ready = ready;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            var _ = ctx.pipeline().get(SslHandler.class).handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    ctx.pipeline().remove(this);
                    ready.trySuccess(ctx.channel());
                } else {
                    exceptionCaught(ctx, done.cause());
                }
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ready.tryFailure(cause);
            var _ = ctx.close();
        }
    }
}
