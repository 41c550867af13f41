// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.meridian.engine.Args;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.Peers;
import io.meridian.router.testing.EngineReplica;
import io.meridian.time.NodeClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A client that blocks on a node other than the leader. */
final class ForwardedBlockingTest {
    /** Workers that poll with {@code BLPOP q 0.1} end waits all the time. */
    @Test
    void endedWaitLeaksNothingOnEitherNode() throws Exception {
        EngineReplica replica = new EngineReplica("us/0", "us-1");
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ForwardService(
                        Map.of("us/0", replica),
                        AllCommands.TABLE,
                        1 << 20,
                        1_000,
                        Runnable::run,
                        new LongReads(Environment.of(NodeClock.ofSystem())),
                        new BlockedClients(System::nanoTime, SharedBudget.standalone(1 << 24)),
                        NodeBudget.ofHeap(1L << 34)))
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
                ForwardClient client =
                        new ForwardClient(_ -> channel, 60_000, timer, Environment.of(NodeClock.ofSystem()))) {
            Runnable first = block(client);
            awaitOtherNode(client);
            assertThat(replica.watching()).isPositive();
            first.run();

            for (int i = 0; i < 1_000; i++) {
                block(client).run();
            }
            assertThat(client.inFlightBytes("us-1")).isZero();

            awaitOtherNode(client);
            assertThat(replica.watching()).isZero();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
            replica.close();
        }
    }

    /** A stream's requests are handled in order, so this answer proves that all earlier ones were processed. */
    private static void awaitOtherNode(ForwardClient client) throws Exception {
        CompletableFuture<Boolean> behind = new CompletableFuture<>();
        client.whenApplied(
                "us-1",
                new Peers.AwaitedEntry(new Layout.Fence("us/0", 0, 0, 0), false),
                () -> behind.complete(true),
                () -> behind.complete(false));
        assertThat(behind.get(30, TimeUnit.SECONDS)).isTrue();
    }

    private static Runnable block(ForwardClient client) {
        return client.awaitWakeup(
                "us-1",
                new Peers.WakeupRequest("us/0", 0, 0, Args.of("BLPOP", "q", "0.1"), 0, true),
                new BlockedClients.Completion() {
                    @Override
                    public void woken(BlockedClients.Cause cause) {}

                    @Override
                    public void failed(String reason) {}
                });
    }
}
