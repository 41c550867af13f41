// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.meridian.proto.RaftPeerGrpc;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.network.BlockingSocket;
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

    public void requireRefusals() {
        requireRefusal(Machine.RESP_PORT, "*2\r\n$4\r\nAUTH\r\n$300000\r\n" + "x".repeat(100_000));
        requireRefusal(Machine.RESP_PORT, "*100000\r\n" + "$1\r\nx\r\n".repeat(10_000));
        for (String token : List.of("", "Authorization: Bearer wrong\r\n")) {
            for (String length :
                    List.of("Content-Length: 300000\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n50000\r\n")) {
                requireRefusal(
                        Machine.REST_PORT,
                        "POST /pipeline HTTP/1.1\r\nHost: node\r\n" + token + length + "x".repeat(100_000));
            }
        }
        requireRefusedCall();
    }

    private void requireRefusal(int port, String start) {
        try (BlockingSocket socket = BlockingSocket.connect(cluster.network(), node.address(port), TIMEOUT)) {
            socket.write(start);
            var _ = socket.readLine();
        } catch (SocketTimeoutException _) {
            throw Invariant.ANONYMOUS_CLIENTS.violated(node + " waits for the rest of " + start.substring(0, 80));
        } catch (IOException _) {
            // The node has closed the connection.
        }
    }

    private void requireRefusedCall() {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ManagedChannel channel = NettyChannelBuilder.forAddress(node.address(Machine.PEER_PORT))
                .eventLoopGroup(loops)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .usePlaintext()
                .build();
        AtomicBoolean isClosed = new AtomicBoolean();
        channel.newCall(RaftPeerGrpc.getExchangeMethod(), CallOptions.DEFAULT)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                isClosed.set(true);
                            }
                        },
                        new Metadata());
        if (!cluster.scheduler().await(isClosed::get, TIMEOUT)) {
            throw Invariant.ANONYMOUS_CLIENTS.violated(node + " waits for the message of a peer without a hello");
        }
        var _ = channel.shutdownNow();
    }
}
