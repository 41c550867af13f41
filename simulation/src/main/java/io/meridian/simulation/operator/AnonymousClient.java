// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.meridian.proto.CatalogPeerGrpc;
import io.meridian.proto.Hello;
import io.meridian.proto.RaftPeerGrpc;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Configuration;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.network.BlockingSocket;
import io.meridian.store.peer.PeerIdentity;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Begins a large request at each port of a healthy node, without a token, and expects a refusal before its end. */
public record AnonymousClient(Cluster cluster, Machine node) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int COMMANDS = 12_000;

    public void requireRefusals() {
        // A client has no rights after a failed login or a reset either.
        for (String login : List.of("", "AUTH wrong\r\n", "AUTH " + Configuration.DATABASE_TOKEN + "\r\nRESET\r\n")) {
            for (String start : List.of(
                    "*2\r\n$4\r\nAUTH\r\n$30000\r\n" + "x".repeat(20_000),
                    "*100\r\n" + "$1\r\nx\r\n".repeat(50),
                    "*9\r\n" + ("$16000\r\n" + "x".repeat(16_000) + "\r\n").repeat(5),
                    "x".repeat(40_000))) {
                requireRefusal(Machine.RESP_PORT, login, start);
            }
        }
        for (String path : List.of("/pipeline", "/v2/publish/x", "/produce/x")) {
            for (String token : List.of("", "Authorization: Bearer wrong\r\n")) {
                for (String length :
                        List.of("Content-Length: 300000\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n50000\r\n")) {
                    requireRefusal(
                            Machine.REST_PORT,
                            "",
                            "POST " + path + " HTTP/1.1\r\nHost: node\r\n" + token + length + "x".repeat(100_000));
                }
            }
        }
        requireUnreadRepliesBounded();
        for (MethodDescriptor<?, ?> method :
                List.of(RaftPeerGrpc.getExchangeMethod(), CatalogPeerGrpc.getEnterMethod())) {
            Hello withoutSecret = Hello.newBuilder()
                    .setCluster(cluster.name())
                    .setFromNode(cluster.machines().getLast().name())
                    .setToNode(node.name())
                    .setProtocolVersion(PeerIdentity.PROTOCOL_VERSION)
                    .build();
            for (byte[] hello : List.of(new byte[0], new byte[] {-1}, withoutSecret.toByteArray())) {
                requireRefusedCall(method, hello);
            }
        }
    }

    private void requireUnreadRepliesBounded() {
        try (BlockingSocket socket =
                BlockingSocket.connect(cluster.network(), node.address(Machine.RESP_PORT), TIMEOUT)) {
            // Their errors are more than the socket takes.
            socket.write("GET k\r\n".repeat(COMMANDS));
            cluster.scheduler().sleep(TIMEOUT.toMillis());
            for (int i = 0; i < COMMANDS; i++) {
                var _ = socket.readLine();
            }
            throw Invariant.ANONYMOUS_CLIENTS.violated(node + " keeps " + COMMANDS + " unread replies");
        } catch (IOException _) {
            // The node has closed the connection.
        }
    }

    /** @param before whole commands, one on each line */
    private void requireRefusal(int port, String before, String start) {
        try (BlockingSocket socket = BlockingSocket.connect(cluster.network(), node.address(port), TIMEOUT)) {
            socket.write(before);
            for (long left = before.lines().count(); left > 0; left--) {
                var _ = socket.readLine();
            }
            socket.write(start);
            var _ = socket.readLine();
        } catch (SocketTimeoutException _) {
            throw Invariant.ANONYMOUS_CLIENTS.violated(
                    node + " waits for the rest of " + before + start.substring(0, 80));
        } catch (IOException _) {
            // The node has closed the connection.
        }
    }

    /** @param hello empty for none */
    private <Q, R> void requireRefusedCall(MethodDescriptor<Q, R> method, byte[] hello) {
        Metadata headers = new Metadata();
        if (hello.length > 0) {
            headers.put(Metadata.Key.of("meridian-hello-bin", Metadata.BINARY_BYTE_MARSHALLER), hello);
        }
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ManagedChannel channel = NettyChannelBuilder.forAddress(node.address(Machine.PEER_PORT))
                .eventLoopGroup(loops)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .usePlaintext()
                .build();
        AtomicBoolean isClosed = new AtomicBoolean();
        // Unlike a unary call, it sends its headers at once.
        channel.newCall(
                        method.toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        CallOptions.DEFAULT)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                isClosed.set(true);
                            }
                        },
                        headers);
        if (!cluster.scheduler().await(isClosed::get, TIMEOUT)) {
            throw Invariant.ANONYMOUS_CLIENTS.violated(node + " waits for the message of a peer without the secret");
        }
        var _ = channel.shutdownNow();
    }
}
