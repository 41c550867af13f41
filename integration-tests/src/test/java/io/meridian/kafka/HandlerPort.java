// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.cluster.LocalCluster;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.wire.KafkaLimits;
import io.meridian.kafka.wire.KafkaServer;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.netty.bootstrap.ServerBootstrap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** A further Kafka port of a running node, which serves a test's own handlers. */
record HandlerPort(KafkaServer server) implements AutoCloseable {
    static final int BUDGET_BYTES = 16 << 20;

    static HandlerPort open(LocalCluster cluster, String node, long idleMillis, KafkaApi... apis) {
        try {
            return new HandlerPort(new KafkaServer(
                    cluster.node(node).kafka().node(),
                    List.of(apis),
                    new KafkaLimits(10 << 20, BUDGET_BYTES, () -> 100, 60_000, idleMillis),
                    new ServerBootstrap()
                            .group(cluster.loops().group())
                            .channel(cluster.loops().channelType()),
                    ClientTls.NONE,
                    ClientOrigins.DIRECT,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Runs an action as the handler of a request, in a new connection to the anonymous database. */
    static <T> CompletableFuture<T> inSession(LocalCluster cluster, String node, Function<TopicSession, T> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        HandlerPort port = open(cluster, node, 60_000, heartbeat(call -> {
            var _ = result.completeAsync(() -> action.apply(call.session()), Runnable::run);
            return CompletableFuture.completedFuture(new HeartbeatResponseData());
        }));
        RawKafka raw = port.connect();
        var _ = raw.send(new HeartbeatRequestData(), 4);
        return result.whenCompleteAsync((_, _) -> {
            raw.close();
            port.close();
        });
    }

    static KafkaApi heartbeat(KafkaApi.Handler handler) {
        return new KafkaApi(ApiKeys.HEARTBEAT, 0, 4, handler);
    }

    RawKafka connect() {
        return RawKafka.connect("127.0.0.1:" + server.address().getPort());
    }

    @Override
    public void close() {
        server.close();
    }
}
