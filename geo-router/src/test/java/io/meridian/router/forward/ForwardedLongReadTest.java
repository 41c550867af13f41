// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import static io.meridian.engine.command.Family.GENERIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.AllCommands;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.Peers;
import io.meridian.router.testing.EngineReplica;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expensive queries from another node do not delay that node's other requests. */
class ForwardedLongReadTest {
    private static final int HANDLERS = 2;

    private final CountDownLatch othersAnswered = new CountDownLatch(1);
    private final EngineReplica looked = new EngineReplica("us/0", "us-1");
    // A separate group, because a query blocks the writes of its own group on whichever thread it runs.
    private final EngineReplica written = new EngineReplica("us/1", "us-1");
    private final ExecutorService handlers = Executors.newFixedThreadPool(HANDLERS);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Server server;
    private final ManagedChannel channel;
    private final ForwardClient client;

    ForwardedLongReadTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .executor(handlers)
                .addService(new ForwardService(
                        Map.of("us/0", looked, "us/1", written),
                        commands(),
                        1 << 20,
                        60_000,
                        handlers,
                        new LongReads(Environment.of(NodeClock.ofSystem())),
                        new BlockedClients(System::nanoTime, SharedBudget.standalone(1 << 24)),
                        NodeBudget.ofHeap(1L << 34)))
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        client = new ForwardClient(_ -> channel, 60_000, timer, Environment.of(NodeClock.ofSystem()));
    }

    /** Adds {@code LOOK}, which is expensive, blocks until the other requests are answered, and returns its thread. */
    private CommandTable commands() {
        List<Command> rows = new ArrayList<>(AllCommands.TABLE.commands());
        rows.add(GENERIC.read("LOOK", 1, KeySpec.NONE, "1.0.0", _ -> keys -> {
            keys.chargeWork(1_000_000);
            try {
                return Reply.Bulk.of(othersAnswered.await(30, TimeUnit.SECONDS) + " on "
                        + Thread.currentThread().getName());
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }));
        return new CommandTable(rows, AllCommands.TABLE.levels(), AllCommands.TABLE.values(), AllCommands.PARTS);
    }

    @AfterEach
    void close() throws InterruptedException {
        client.close();
        channel.shutdownNow();
        server.shutdownNow().awaitTermination();
        handlers.shutdownNow();
        timer.shutdownNow();
        looked.close();
        written.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesAndShortReadsAreAnsweredMeanwhile(boolean isLinearizable) throws Exception {
        List<CompletableFuture<Reply>> looks = new ArrayList<>();
        for (int i = 0; i <= HANDLERS; i++) {
            looks.add(read(isLinearizable, "LOOK"));
        }

        assertThat(write().get(10, TimeUnit.SECONDS)).isEqualTo("applied");
        assertThat(read(isLinearizable, "GET", "k").get(10, TimeUnit.SECONDS)).isEqualTo(Reply.NIL);
        othersAnswered.countDown();

        for (CompletableFuture<Reply> look : looks) {
            assertThat(look.get(10, TimeUnit.SECONDS).toString()).contains("true on long-read-");
        }
    }

    private CompletableFuture<Reply> read(boolean isLinearizable, String... words) {
        CompletableFuture<Reply> later = new CompletableFuture<>();
        client.read(
                "us-1",
                new Peers.ForwardedRead("us/0", 0, 0, 0, isLinearizable, 0, 0, Args.of(words)),
                new Replica.ReadCompletion() {
                    @Override
                    public void done(Reply reply, Replica.ReadPosition shown) {
                        later.complete(reply);
                    }

                    @Override
                    public void failed(String reason) {
                        later.completeExceptionally(new IllegalStateException(reason));
                    }
                });
        return later;
    }

    private CompletableFuture<String> write() {
        CompletableFuture<String> result = new CompletableFuture<>();
        client.submit("us-1", "us/1", ForwardPair.write(1, 0), List.of(), new Peers.ForwardCompletion() {
            @Override
            public void leaderHint(String node) {}

            @Override
            public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
                result.complete("applied");
            }

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                result.complete(outcome + " " + reason);
            }
        });
        return result;
    }
}
