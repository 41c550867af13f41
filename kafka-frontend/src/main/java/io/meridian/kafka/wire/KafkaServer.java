// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.engine.budget.Use;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.listener.FinalResponse;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;

/** The Kafka port: accepts connections from Kafka clients. */
public final class KafkaServer implements AutoCloseable {
    /** A fatal TLS alert, protocol_version. Kafka has no such error, but its clients recognize a TLS record. */
    private static final byte[] NEEDS_TLS = {0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 0x46};

    private final PortContext context;
    private final ClientPort port;

    /**
     * Binds the address and starts accepting connections.
     *
     * @param sockets has the event loops, which the caller shuts down, and the type of channel
     * @param address port 0 picks a free port
     * @throws BindException if the port is in use
     */
    public KafkaServer(
            KafkaNode node,
            List<KafkaApi> apis,
            KafkaLimits limits,
            ServerBootstrap sockets,
            ClientTls tls,
            ClientOrigins origins,
            InetSocketAddress address)
            throws BindException {
        ApiTable table = new ApiTable(apis);
        PortContext shared = new PortContext(
                node,
                table,
                limits,
                origins,
                new SharedBudget(node.router().budget(), Use.KAFKA_REQUESTS, limits.budgetBytes()),
                new SharedBudget(node.router().budget(), Use.REPLIES, limits.budgetBytes()),
                new RequestCounts(table.all()),
                node.router().clock());
        WarmUp.run(shared.apis().all(), node.router().clock());
        this.context = shared;
        this.port = new ClientPort(
                sockets.childOption(ChannelOption.ALLOW_HALF_CLOSURE, true),
                address,
                tls,
                origins.proxies(),
                limits.connectionsMax(),
                node.router().counters(),
                new ClientPort.Protocol(
                        "Kafka",
                        channel -> channel.pipeline().addLast(new KafkaConnection(shared, channel)),
                        channel -> {
                            var _ = channel.close();
                        },
                        () -> new FinalResponse(NEEDS_TLS)),
                node.router().clock());
    }

    public InetSocketAddress address() {
        return port.address();
    }

    public RequestCounts counts() {
        return context.counts();
    }

    /** The memory that parsed requests and unwritten responses hold, in bytes. */
    public long heldBytes() {
        return context.parsed().used() + context.responses().used();
    }

    /** Stops accepting connections and requests. Those that have started are still answered, without waiting. */
    public void stopReading() {
        port.stopReading(channel -> {
            KafkaConnection connection = channel.pipeline().get(KafkaConnection.class);
            if (connection != null) {
                connection.stop();
            }
        });
    }

    /** Shuts down each connection's output, and waits briefly for the clients to close. */
    public void shutdownOutput() {
        port.shutdownOutput();
    }

    /** Stops accepting connections, and closes all open ones. */
    @Override
    public void close() {
        port.close();
    }
}
