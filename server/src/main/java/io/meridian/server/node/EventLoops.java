// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.resp.ClientTransport;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The event loops for client connections; several nodes in one process may share them. */
public record EventLoops(EventLoopGroup group, ClientTransport transport) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

    /** Uses the fastest transport that works on this system. */
    public static EventLoops start(int threads) {
        return start(threads, ClientTransport.IO_URING);
    }

    /** Uses the preferred transport, or else the fastest of the slower ones that works on this system. */
    public static EventLoops start(int threads, ClientTransport preferred) {
        return start(threads, preferred, ClientTransport::handlers);
    }

    static EventLoops start(
            int threads, ClientTransport preferred, Function<ClientTransport, IoHandlerFactory> handlers) {
        preferred
                .unavailability()
                .ifPresent(reason ->
                        LOG.info("{} is not available: {}", preferred.name().toLowerCase(Locale.ROOT), reason));
        ClientTransport transport = preferred.orFallback();
        try {
            DefaultThreadFactory named = new DefaultThreadFactory("client", true);
            return new EventLoops(
                    new MultiThreadIoEventLoopGroup(threads, named, handlers.apply(transport)), transport);
        } catch (IllegalStateException failed) {
            // The limit on locked memory may allow the probe's ring, but not one for each loop.
            if (transport != ClientTransport.IO_URING) {
                throw failed;
            }
            LOG.warn(
                    "not using io_uring: cannot set it up for {} event loops ({}); check 'ulimit -l'",
                    threads,
                    String.valueOf(failed.getCause()));
            return start(threads, transport.fallback(), handlers);
        }
    }

    public Class<? extends ServerChannel> channelType() {
        return transport.channelType();
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
