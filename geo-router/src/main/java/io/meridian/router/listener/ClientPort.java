// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.router.stats.Counters;
import io.meridian.router.stats.Incident;
import io.meridian.time.NodeClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * A port for client connections. It enforces the connection limit, and shuts down gracefully.
 *
 * <p>Limit (clients): Connections | {limits.connections} per node, for RESP, HTTP and Kafka each;
 * {databases.*.connections} | The connection is rejected
 */
public final class ClientPort implements AutoCloseable {
    /**
     * The limit on connections that are being rejected with an error at a time. A TLS handshake costs time and memory.
     */
    private static final int REJECTING_MAX = 100;

    /** Long enough for a busy node to complete a handshake with another continent. */
    private static final long REJECTING_MILLIS = 5_000;

    private static final long ACTION_MILLIS = 1_000;
    private static final long LINGER_MILLIS = 500;
    private static final long CLOSE_MILLIS = 10_000;

    private final NodeClock clock;
    private final ClientTls tls;
    private final Proxies proxies;
    private final IntSupplier connectionsMax;
    private final Counters counters;
    private final Protocol protocol;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger rejecting = new AtomicInteger();
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final ChannelFutureListener onClosed;
    private final Channel listening;
    private volatile boolean stopped;

    /**
     * The protocol of a port. Its handlers are added after those that the channel already has.
     *
     * @param serve adds the handlers that serve a client
     * @param reject adds handlers that report the connection limit to a client, whose connection is closed soon
     * @param needsTls creates the response for a plaintext client on a port that requires TLS
     */
    public record Protocol(
            String name, Consumer<Channel> serve, Consumer<Channel> reject, Supplier<FinalResponse> needsTls) {}

    /**
     * Binds the port and starts to accept connections.
     *
     * @param sockets supplies the connection options and the event loops, which the caller must shut down
     * @param address port 0 selects a free port
     * @param connectionsMax the connection limit, evaluated for each new connection
     * @throws BindException if the port is in use
     */
    public ClientPort(
            ServerBootstrap sockets,
            InetSocketAddress address,
            ClientTls tls,
            Proxies proxies,
            IntSupplier connectionsMax,
            Counters counters,
            Protocol protocol,
            NodeClock clock)
            throws BindException {
        this.clock = clock;
        this.tls = tls;
        this.proxies = proxies;
        this.connectionsMax = connectionsMax;
        this.counters = counters;
        this.protocol = protocol;
        this.onClosed = _ -> {
            connections.decrementAndGet();
            counters.disconnected();
        };
        var bound = sockets.option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.TCP_NODELAY, true)
                // A client may vanish while its command is blocked, and without keepalive no packet would reveal that.
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            BindException failure = new BindException(protocol.name() + " cannot listen on " + address + ": "
                    + bound.cause().getMessage());
            failure.initCause(bound.cause());
            throw failure;
        }
        this.listening = bound.channel();
    }

    private void accept(Channel channel) {
        if (!tryCount()) {
            reject(channel);
            return;
        }
        counters.connected();
        // This runs however the connection ends, even if it never became active.
        var _ = channel.closeFuture().addListener(onClosed);
        open.add(channel);
        if (stopped) {
            var _ = channel.close();
            return;
        }
        IoUringSockets.watchForReset(channel);
        proxies.install(channel);
        tls.install(channel, protocol.needsTls());
        protocol.serve().accept(channel);
    }

    /** Counts another connection, unless that would exceed the limit. */
    private boolean tryCount() {
        if (connections.incrementAndGet() > connectionsMax.getAsInt()) {
            connections.decrementAndGet();
            counters.count(Incident.REJECTED_CONNECTION);
            return false;
        }
        return true;
    }

    /**
     * Takes over an open connection of another port, on that connection's event loop. From then on it counts against
     * this port's limit, and stops with this port. The caller replaces its handlers.
     *
     * @return the error for the client if this port refuses the connection, which then stays with the other
     */
    public Optional<Reply.Failure> takeOver(Channel channel, ClientPort from) {
        if (!tls.allows(channel.pipeline())) {
            return Optional.of(new Reply.Failure("ERR the " + protocol.name() + " port requires TLS"));
        }
        if (!tryCount()) {
            return Optional.of(Errors.TOO_MANY_CLIENTS);
        }
        // Add it first, so that a concurrent stopReading either finds it or is noticed here.
        open.add(channel);
        if (stopped) {
            open.remove(channel);
            connections.decrementAndGet();
            return Optional.of(new Reply.Failure("ERR this node is stopping"));
        }
        from.open.remove(channel);
        from.connections.decrementAndGet();
        var _ = channel.closeFuture().removeListener(from.onClosed).addListener(onClosed);
        return Optional.empty();
    }

    private void reject(Channel channel) {
        if (rejecting.incrementAndGet() > REJECTING_MAX) {
            rejecting.decrementAndGet();
            var _ = channel.close();
            return;
        }
        var end = channel.eventLoop()
                .schedule(
                        () -> {
                            var _ = channel.close();
                        },
                        REJECTING_MILLIS,
                        TimeUnit.MILLISECONDS);
        var _ = channel.closeFuture().addListener(_ -> {
            rejecting.decrementAndGet();
            end.cancel(false);
        });
        proxies.install(channel);
        tls.install(channel, protocol.needsTls());
        protocol.reject().accept(channel);
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /** Formats one end of a connection, as {@code "127.0.0.1:51312"} or {@code "[::1]:51312"}. */
    public static String text(SocketAddress end) {
        return end instanceof InetSocketAddress inet ? NetUtil.toSocketAddressString(inet) : String.valueOf(end);
    }

    /** Like {@link #text}, for the client of a connection, even if it is behind a proxy. */
    public static String clientText(Channel channel) {
        InetSocketAddress client = Proxies.addressOf(channel);
        return client == null ? "" : text(client);
    }

    /** The number of connected clients, excluding those being rejected. */
    public int connections() {
        return connections.get();
    }

    /** The accepted connections. */
    public ChannelGroup open() {
        return open;
    }

    /** Stops accepting connections. Open ones are unaffected. */
    public void stopAccepting() {
        listening.close().awaitUninterruptibly();
    }

    /** Stops accepting connections, and runs the action that stops input on each connection's own thread. */
    public void stopReading(Consumer<Channel> stop) {
        stopAccepting();
        stopped = true;
        onEach(stop);
    }

    /** Runs the action for each connection on its own thread, and waits briefly for all to finish. */
    public void onEach(Consumer<Channel> action) {
        long deadline = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(ACTION_MILLIS);
        List<Future<?>> submitted = new ArrayList<>();
        // Do not stream over the group: its spliterator reports a fixed size, and fails if a client leaves meanwhile.
        for (Channel channel : open) {
            submitted.add(channel.eventLoop().submit(() -> action.accept(channel)));
        }
        for (Future<?> done : submitted) {
            done.awaitUninterruptibly(Math.max(0, deadline - clock.nanos()), TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Shuts down the output of all connections after the pending writes, and waits briefly for the clients to close.
     */
    public void shutdownOutput() {
        // Closing a socket with unread input resets it, which loses the bytes in flight to the client.
        open.forEach(channel -> {
            if (channel instanceof DuplexChannel duplex) {
                ClientTls.shutdownOutput(duplex);
            }
        });
        open.newCloseFuture().awaitUninterruptibly(LINGER_MILLIS);
    }

    /** Stops accepting connections, and closes all open ones. */
    @Override
    public void close() {
        stopAccepting();
        open.close().awaitUninterruptibly(CLOSE_MILLIS);
    }
}
