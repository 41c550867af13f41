// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Args;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.testing.SingleNode;
import io.meridian.testkit.Await;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A node that serves RESP on a free port. It has a single production-type event loop, which all connections share. */
final class RespFixture implements AutoCloseable {
    /** Limits with a long timeout, so that no test is disconnected for not reading. */
    static final RespLimits LIMITS = limits(60_000);

    /** The fastest that works here, unless a property such as {@code -Dtransport=EPOLL} selects another. */
    private static final ClientTransport TRANSPORT =
            ClientTransport.valueOf(System.getProperty("transport", "IO_URING")).orFallback();

    private final SingleNode node;
    private final EventLoopGroup loops;
    private final RespServer server;

    RespFixture(SingleNode node, RespLimits limits) {
        this(node, limits, ClientTls.NONE);
    }

    RespFixture(SingleNode node, RespLimits limits, ClientTls tls) {
        this(node, limits, tls, ClientOrigins.DIRECT);
    }

    RespFixture(SingleNode node, RespLimits limits, ClientTls tls, ClientOrigins origins) {
        this(node, limits, tls, origins, TRANSPORT);
    }

    RespFixture(SingleNode node, RespLimits limits, ClientTls tls, ClientOrigins origins, ClientTransport transport) {
        this.node = node;
        this.loops = new MultiThreadIoEventLoopGroup(1, transport.handlers());
        try {
            server = new RespServer(
                    node.router(),
                    limits,
                    new InputBudget(64 << 20, 256 << 20),
                    loops,
                    transport.channelType(),
                    tls,
                    origins,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The standard limits with another timeout for unread output. */
    static RespLimits limits(long unreadMillis) {
        return new RespLimits(1 << 20, 32 << 20, 4 << 20, unreadMillis, 200, 100);
    }

    /** Starts a node that requires no authentication. */
    static RespFixture open() {
        return new RespFixture(SingleNode.open(), LIMITS);
    }

    /** Starts a node that requires authentication. */
    static RespFixture locked() {
        return new RespFixture(SingleNode.locked(), LIMITS);
    }

    RawClient connect() {
        return new RawClient(server.address());
    }

    /** Connects and authenticates. */
    RawClient login() {
        RawClient client = connect();
        client.command("AUTH", SingleNode.TOKEN);
        if (!client.readLine().equals("+OK")) {
            throw new AssertionError("AUTH is refused");
        }
        return client;
    }

    SingleNode node() {
        return node;
    }

    RespServer server() {
        return server;
    }

    /** How often a command was called. Give it with all its required arguments except the last. */
    long calls(String command) {
        return node.router()
                .counters()
                .calls(node.router()
                        .commands()
                        .require(Args.of((command + " k").split(" ")))
                        .spec()
                        .id());
    }

    /** Each round trip proves that the event loop has read all earlier input. */
    static void roundTrips(RawClient client, int count) {
        for (int i = 0; i < count; i++) {
            client.lines("PING");
            if (!client.readLine().equals("+PONG")) {
                throw new AssertionError("PING is not answered");
            }
        }
    }

    /** Gives up before the timeout of {@link #LIMITS}, which could otherwise make the condition true. */
    static void eventually(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(10), condition);
    }

    @Override
    public void close() {
        server.close();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
        node.close();
    }
}
