// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Batches;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.Peers;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A node that forwards to another node, "us-1", over gRPC on the loopback interface. */
final class ForwardPair implements AutoCloseable {
    static final int REPLY_BYTES_MAX = 10 << 20;
    static final String GROUP = "us/0";

    final FakeReplica replica = new FakeReplica();
    final ManagedChannel channel;
    /** Runs the other node's reads that had to wait. */
    volatile Executor readers = Runnable::run;

    /** The other node acknowledges no stream until this completes. */
    volatile CompletableFuture<Boolean> acknowledges = CompletableFuture.completedFuture(true);

    private final Server server;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ForwardClient client;

    ForwardPair() throws IOException {
        this(0);
    }

    /** @param early the number of requests that arrive before the replica is started */
    ForwardPair(int early) throws IOException {
        this(early, REPLY_BYTES_MAX);
    }

    ForwardPair(int early, int replyBytesMax) throws IOException {
        AtomicInteger missing = new AtomicInteger(early);
        Map<String, Replica> replicas = new HashMap<>(Map.of(GROUP, replica)) {
            private static final long serialVersionUID = 1L;

            @Override
            public @Nullable Replica get(Object group) {
                return missing.getAndDecrement() > 0 ? null : super.get(group);
            }
        };
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .maxInboundMessageSize(ForwardClient.MESSAGE_BYTES_MAX)
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        var _ = acknowledges.join();
                        return next.startCall(call, headers);
                    }
                })
                .addService(new ForwardService(
                        replicas,
                        AllCommands.TABLE,
                        replyBytesMax,
                        60_000,
                        action -> readers.execute(action),
                        new LongReads(Environment.of(NodeClock.ofSystem())),
                        new BlockedClients(System::nanoTime, SharedBudget.standalone(1 << 24)),
                        NodeBudget.ofHeap(1L << 34)))
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .maxInboundMessageSize(ForwardClient.MESSAGE_BYTES_MAX)
                .build();
        client = new ForwardClient(_ -> channel, 60_000, timer, Environment.of(NodeClock.ofSystem()));
    }

    /** A batch's outcome: its replies, or "NOT_APPLIED reason". */
    record Result(List<Reply> replies, boolean isDuplicate, String failure) {
        boolean isApplied() {
            return failure.isEmpty();
        }
    }

    /** A batch with one write. */
    static CommandBatch write(long sequence, int attempt) {
        CommandBatch batch = new CommandBatch(5, sequence);
        Batches.write(batch, 0, 0, Args.of("SET", "k", String.valueOf(sequence)));
        batch.attempt(attempt);
        return batch;
    }

    /** A batch with one write followed by this many reads. */
    static CommandBatch writeAndReads(int reads) {
        CommandBatch batch = write(1, 0);
        for (int i = 0; i < reads; i++) {
            batch.read(0, 0, query());
        }
        return batch;
    }

    private static Command.Query query() {
        return ((Command.Read) AllCommands.TABLE.require(Args.of("GET", "k")))
                .parser()
                .parse(Args.of("GET", "k"));
    }

    CompletableFuture<Result> submit(CommandBatch batch) {
        return submit(GROUP, batch);
    }

    CompletableFuture<Result> submit(String group, CommandBatch batch) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        List<Args> reads = Collections.nCopies(batch.size() - batch.writes(), Args.of("GET", "k"));
        client.submit("us-1", group, batch, reads, new Peers.ForwardCompletion() {
            @Override
            public void leaderHint(String node) {}

            @Override
            public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
                result.complete(new Result(List.of(replies), isDuplicate, ""));
            }

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                result.complete(new Result(List.of(), false, outcome + " " + reason));
            }
        });
        return result.orTimeout(60, TimeUnit.SECONDS);
    }

    boolean takeBack(CommandBatch batch) {
        return client.cancelUnsent("us-1", GROUP, batch);
    }

    /** Sends a linearizable read. The future fails with the reason if the read is rejected. */
    CompletableFuture<Reply> read() {
        return read(true, 0);
    }

    /** Sends a session read. */
    CompletableFuture<Reply> readAtMinIndex() {
        return read(false, 0);
    }

    CompletableFuture<Reply> readAtMinIndex(long minIndex) {
        return read(false, minIndex);
    }

    /** Sends a linearizable read from a node that knows this epoch. */
    CompletableFuture<Reply> readInEpoch(long epoch) {
        return read(epoch, true, 0);
    }

    private CompletableFuture<Reply> read(boolean isLinearizable, long minIndex) {
        return read(replica.epoch(), isLinearizable, minIndex);
    }

    private CompletableFuture<Reply> read(long epoch, boolean isLinearizable, long minIndex) {
        CompletableFuture<Reply> later = new CompletableFuture<>();
        client.read(
                "us-1",
                new Peers.ForwardedRead(GROUP, epoch, 0, 0, isLinearizable, minIndex, 0, Args.of("GET", "k")),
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
        return later.orTimeout(60, TimeUnit.SECONDS);
    }

    /** Whether the other node says that it has applied the index. */
    CompletableFuture<Boolean> whenApplied(long index) {
        return whenApplied(replica.incarnation(), index);
    }

    CompletableFuture<Boolean> whenApplied(long incarnation, long index) {
        return whenApplied(incarnation, replica.epoch(), index);
    }

    CompletableFuture<Boolean> whenApplied(long incarnation, long epoch, long index) {
        return ask(new Peers.AwaitedEntry(new Layout.Fence(GROUP, incarnation, index, epoch), false));
    }

    private CompletableFuture<Boolean> ask(Peers.AwaitedEntry entry) {
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        client.whenApplied("us-1", entry, () -> later.complete(true), () -> later.complete(false));
        // Time out before the client does, because its timeout would look like a negative answer.
        return later.orTimeout(50, TimeUnit.SECONDS);
    }

    /** Whether the other node says that it has the index on its disk. */
    CompletableFuture<Boolean> whenOnDisk(long index) {
        return ask(new Peers.AwaitedEntry(new Layout.Fence(GROUP, 0, index, replica.epoch()), true));
    }

    CompletableFuture<Boolean> whenOnDiskWithRecordsOf(int database) {
        return ask(
                new Peers.AwaitedEntry(new Layout.Fence(GROUP, 0, 0, replica.epoch()), true, OptionalInt.of(database)));
    }

    /** Stops the other node. */
    void stopServer() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        client.close();
        channel.shutdownNow();
        stopServer();
        timer.shutdownNow();
    }
}
