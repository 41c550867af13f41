// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import org.jspecify.annotations.Nullable;

/**
 * A port's TLS mode: required, optional or off. The first byte of a connection identifies TLS, because no command or
 * HTTP request starts like a handshake (RFC 8446 §5.1). Safe for any thread.
 */
public final class ClientTls {
    /** Plaintext only. */
    public static final ClientTls NONE = new ClientTls(null, false);

    private static final byte HANDSHAKE = 22;

    private final @Nullable SslContext context;
    private final boolean isRequired;

    private ClientTls(@Nullable SslContext context, boolean isRequired) {
        this.context = context;
        this.isRequired = isRequired;
    }

    /** Clients may use TLS or plaintext. */
    public static ClientTls offered(SslContext context) {
        return new ClientTls(context, false);
    }

    /** Clients must use TLS. Plaintext clients get an error. */
    public static ClientTls required(SslContext context) {
        return new ClientTls(context, true);
    }

    /**
     * Adds TLS after the handlers that a new connection has so far.
     *
     * @param needsTls creates the response for a plaintext client if TLS is required
     */
    void install(Channel channel, Supplier<FinalResponse> needsTls) {
        SslContext tls = context;
        if (tls == null) {
            return;
        }
        if (isRequired) {
            // Install the TLS handler right away, so that its handshake timeout also closes silent connections.
            channel.pipeline().addLast(new TlsDetector(false, needsTls), tls.newHandler(channel.alloc()));
        } else {
            var _ = offer(channel);
        }
    }

    /**
     * Lets a new connection choose between TLS and plaintext, even on a port that requires TLS.
     *
     * @return false if TLS is not configured
     */
    public boolean offer(Channel channel) {
        SslContext tls = context;
        if (tls != null) {
            channel.pipeline().addLast(new TlsDetector(true, () -> tls.newHandler(channel.alloc())));
        }
        return tls != null;
    }

    /** Whether this mode allows a connection whose client has already sent something. */
    boolean allows(ChannelPipeline pipeline) {
        return !isRequired || pipeline.get(SslHandler.class) != null;
    }

    /** Whether a client is known to use plaintext, even if it has sent nothing yet. */
    static boolean isPlain(ChannelPipeline pipeline) {
        return pipeline.get(TlsDetector.class) == null && pipeline.get(SslHandler.class) == null;
    }

    /** The host name in the finished TLS handshake of a connection, or of an HTTP/2 stream's connection. */
    public static Optional<String> serverName(Channel channel) {
        for (Channel each = channel; each != null; each = each.parent()) {
            SslHandler tls = each.pipeline().get(SslHandler.class);
            if (tls != null
                    && tls.handshakeFuture().isSuccess()
                    && tls.engine().getSession() instanceof ExtendedSSLSession session) {
                for (SNIServerName name : session.getRequestedServerNames()) {
                    if (name instanceof SNIHostName host) {
                        return Optional.of(host.getAsciiName());
                    }
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Half-closes a connection. Over TLS it sends close_notify first, or the client would suspect a truncation attack.
     */
    public static void shutdownOutput(DuplexChannel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        // Without a handshake the client may use plaintext, and would read close_notify as part of the response.
        if (tls == null || !tls.handshakeFuture().isSuccess()) {
            IoUringSockets.shutdownOutput(channel);
        } else {
            var _ = tls.closeOutbound().addListener(_ -> IoUringSockets.shutdownOutput(channel));
        }
    }

    /** Waits for the first byte, adds a handler after itself if that byte calls for it, and removes itself. */
    private static final class TlsDetector extends ChannelInboundHandlerAdapter {
        private final boolean isForTls;
        private final Supplier<? extends ChannelHandler> handler;

        /** @param isForTls whether the handler is for TLS clients or for plaintext clients */
        TlsDetector(boolean isForTls, Supplier<? extends ChannelHandler> handler) {
            this.isForTls = isForTls;
            this.handler = handler;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (bytes.isReadable()) {
                boolean isTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE;
                if (isTls == isForTls) {
                    ctx.pipeline().addAfter(ctx.name(), null, handler.get());
                }
                ctx.fireChannelRead(bytes);
                ctx.pipeline().remove(this);
            } else {
                bytes.release();
            }
        }
    }
}
