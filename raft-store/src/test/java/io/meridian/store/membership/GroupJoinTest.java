// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import io.meridian.proto.Epoch;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.store.StoreCluster;
import io.meridian.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupJoinTest {
    // The client's address and port for each join request.
    private final List<String> connections = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    /** In an overloaded cluster all replicas are stale, and a connection per request would keep it overloaded. */
    @Test
    @Tag("long")
    void aReplicaWithoutALeaderKeepsAskingOverOneConnection() throws Exception {
        Server voter = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new StorePeerGrpc.StorePeerImplBase() {})
                .intercept(new JoinRequests())
                .build()
                .start();
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("x"))) {
            cluster.startAll();
            cluster.want(List.of("a"), Epoch.getDefaultInstance());
            cluster.crash("a");

            cluster.redirect("a", voter.getPort());

            Await.until("three requests have used the same connection", () -> {
                List<String> seen = List.copyOf(connections);
                return seen.size() - seen.stream().distinct().count() >= 2;
            });
        } finally {
            voter.shutdownNow();
        }
    }

    private final class JoinRequests implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            if (call.getMethodDescriptor().equals(StorePeerGrpc.getIntroduceMethod())) {
                connections.add(String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
            }
            return next.startCall(call, headers);
        }
    }
}
