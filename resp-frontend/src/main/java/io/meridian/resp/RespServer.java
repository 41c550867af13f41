// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.router.Router;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.listener.FinalResponse;
import io.meridian.time.NodeClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.AttributeKey;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The RESP port: accepts connections from Redis clients. */
public final class RespServer implements AutoCloseable {
    /**
     * Limit (resp): Replies handed to the socket | {SOCKET_BYTES_MAX}, and {RespOutput.ITEMS_PER_ITERATION} parts of
     * one reply | The rest is queued, and further input waits
     */
    private static final int SOCKET_BYTES_MAX = 256 * 1024;

    /** Marks a channel that is no longer read because the node is stopping. */
    static final AttributeKey<Boolean> STOPPED = AttributeKey.valueOf(RespServer.class, "stopped");

    private static final byte[] TOO_MANY =
            ("-" + Errors.TOO_MANY_CLIENTS.line() + "\r\n").getBytes(StandardCharsets.ISO_8859_1);

    private static final byte[] NEEDS_TLS = "-ERR this port requires TLS: connect with rediss:// or redis-cli --tls\r\n"
            .getBytes(StandardCharsets.ISO_8859_1);

    private static final Reply.Failure NO_REST_PORT =
            new Reply.Failure("ERR this node has no open REST port, so it cannot serve MERIDIAN EDGE HTTP");

    private static final long FLUSH_MILLIS = 1_000;
    private static final long POLL_NANOS = 1_000_000;

    private final NodeClock clock;
    private final Router router;
    private final RespLimits limits;
    private final Map<EventLoop, RespLoop> loops = new ConcurrentHashMap<>();
    private final InputBudget inputBudget;
    private final ClientOrigins origins;
    private final ClientPort port;
    private volatile TunnelTarget tunnels = (_, _) -> Optional.of(NO_REST_PORT);

    /** The server that takes over the connections which start with {@code MERIDIAN EDGE HTTP}. */
    public interface TunnelTarget {
        /** Appends its handlers to the channel, or returns an error; see {@link ClientPort#takeOver}. */
        Optional<Reply.Failure> takeOver(Channel channel, ClientPort from);
    }

    /**
     * Binds the address and starts accepting connections.
     *
     * @param loops serve the connections; the caller shuts them down
     * @param address port 0 picks a free port
     * @throws BindException if the port is in use
     */
    public RespServer(
            Router router,
            RespLimits limits,
            InputBudget inputBudget,
            EventLoopGroup loops,
            Class<? extends ServerChannel> channelType,
            ClientTls tls,
            ClientOrigins origins,
            InetSocketAddress address)
            throws BindException {
        this.clock = router.clock();
        this.router = router;
        this.limits = limits;
        this.inputBudget = inputBudget;
        this.origins = origins;
        this.port = new ClientPort(
                new ServerBootstrap()
                        .group(loops)
                        .channel(channelType)
                        // A client such as "printf ... | nc" half-closes before it has read the replies.
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(64 * 1024, SOCKET_BYTES_MAX)),
                address,
                tls,
                origins.proxies(),
                limits.connectionsMax(),
                router.counters(),
                protocol(this::initConnection),
                clock);
    }

    /** The protocol of a RESP port whose clients get these handlers. */
    public static ClientPort.Protocol protocol(Consumer<Channel> serve) {
        return new ClientPort.Protocol(
                "RESP",
                serve,
                channel -> channel.pipeline().addLast(new FinalResponse(TOO_MANY)),
                () -> new FinalResponse(NEEDS_TLS));
    }

    private void initConnection(Channel channel) {
        RespLoop loop = loops.computeIfAbsent(
                channel.eventLoop(), _ -> new RespLoop(inputBudget, router.requestBudget(), clock));
        RespConnection connection = new RespConnection(limits, origins, loop, router.loopContext(channel.eventLoop()));
        channel.pipeline().addLast(new TunnelSwitch(connection, this::openTunnel), connection);
    }

    private Optional<Reply.Failure> openTunnel(Channel channel) {
        return router.edges().refusal(origins.of(channel)).or(() -> tunnels.takeOver(channel, port));
    }

    /** Lets edge nodes open HTTP tunnels. Until then they get an error. */
    public void serveTunnels(TunnelTarget target) {
        tunnels = target;
    }

    public InetSocketAddress address() {
        return port.address();
    }

    /** The number of connected clients. */
    public int connections() {
        return port.connections();
    }

    /** The input that is buffered until its clients read their replies, in bytes. */
    public long pendingInputBytes() {
        return inputBudget.bytes();
    }

    /** Stops accepting connections. Open connections are unaffected. */
    public void stopAccepting() {
        port.stopAccepting();
    }

    /** Stops accepting connections and reading input. Commands that were already accepted are still answered. */
    public void stopReading() {
        // The attribute keeps a connection that is waiting for budget from resuming its reads.
        port.stopReading(channel -> {
            channel.attr(STOPPED).set(true);
            channel.config().setAutoRead(false);
        });
    }

    /**
     * Stops processing commands, shuts down each connection's output after its last reply, and waits briefly for the
     * clients to receive it.
     */
    public void shutdownOutput() {
        shutdownOutput(FLUSH_MILLIS);
    }

    void shutdownOutput(long flushMillis) {
        port.onEach(channel -> {
            RespConnection connection = channel.pipeline().get(RespConnection.class);
            if (connection != null) {
                connection.closeAfterReply();
            }
        });
        long deadline = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(flushMillis);
        while (!allOutputsAreShutDown() && clock.nanos() - deadline < 0) {
            clock.park(POLL_NANOS);
        }
        port.shutdownOutput();
    }

    private boolean allOutputsAreShutDown() {
        for (Channel channel : port.open()) {
            if (channel instanceof DuplexChannel duplex && !duplex.isOutputShutdown()) {
                return false;
            }
        }
        return true;
    }

    /** Stops to accept and closes all connections. */
    @Override
    public void close() {
        port.close();
    }
}
