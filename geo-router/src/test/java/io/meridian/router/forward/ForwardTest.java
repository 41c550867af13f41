// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.testing.Batches;
import io.meridian.router.common.Environment;
import io.meridian.router.forward.ForwardPair.Result;
import io.meridian.router.route.Peers;
import io.meridian.time.NodeClock;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests from one node to another, over real gRPC streams. */
class ForwardTest {
    @Test
    void followerStillSeesTheBatchThatItRejects() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.leading = false;

            Result result = pair.submit(ForwardPair.write(1, 0)).get();

            assertThat(result.failure()).isEqualTo("NOT_APPLIED not the leader");
            assertThat(pair.replica.submitted).hasSize(1);
        }
    }

    @Test
    void onlyAnUnsentBatchCanBeCancelledAndItNeverArrives() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.mute = true;
            pair.acknowledges = new CompletableFuture<>();
            CommandBatch first = ForwardPair.write(1, 0);
            CommandBatch second = ForwardPair.write(2, 0);
            CompletableFuture<Result> result = pair.submit(first);
            var _ = pair.submit(second);

            boolean isAcceptedBack = pair.takeBack(first);
            pair.acknowledges.complete(true);
            pair.replica.awaitSubmitted(1);

            assertThat(isAcceptedBack).isTrue();
            assertThat(pair.replica.submitted)
                    .extracting(CommandBatch::sequence)
                    .containsExactly(2L);
            assertThat(pair.takeBack(second)).isFalse();
            assertThat(result).isNotDone();
        }
    }

    /** The kernel of a hanging process still accepts connections. */
    @Test
    @Tag("long")
    void requestsToASilentNodeFail() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", silent.getLocalPort())
                    .usePlaintext()
                    .build();
            try (ForwardClient client =
                    new ForwardClient(_ -> channel, 600_000, timer, Environment.of(NodeClock.ofSystem()))) {
                CompletableFuture<String> result = new CompletableFuture<>();
                client.submit("us-1", "us/0", ForwardPair.write(1, 0), List.of(), new Peers.ForwardCompletion() {
                    @Override
                    public void leaderHint(String node) {}

                    @Override
                    public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
                        result.complete("applied");
                    }

                    @Override
                    public void failed(CommandBatch.Outcome outcome, String reason) {
                        result.complete(outcome.toString());
                    }
                });

                assertThat(result.get(60, TimeUnit.SECONDS)).isEqualTo("NOT_APPLIED");
            } finally {
                channel.shutdownNow();
            }
        } finally {
            timer.shutdownNow();
        }
    }

    /** Otherwise the next batch would be accepted before it. */
    @Test
    void replicaSeesAnInvalidBatch() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            CommandBatch malformed = new CommandBatch(5, 1);
            Batches.write(malformed, 0, 0, Args.of("NOSUCH", "k"));
            malformed.attempt(3);

            assertThat(pair.submit(malformed).get().failure()).startsWith("TAKES_NO_WRITES ");

            assertThat(pair.replica.submitted)
                    .singleElement()
                    .returns(5L, CommandBatch::origin)
                    .returns(1L, CommandBatch::sequence)
                    .returns(3, CommandBatch::attempt);
        }
    }

    @Test
    void permanentRejectionIsReportedAsSuch() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.noWrites = "no space left";

            assertThat(pair.submit(ForwardPair.write(1, 0)).get().failure()).isEqualTo("TAKES_NO_WRITES no space left");
        }
    }

    @Test
    void duplicateBatchIsReportedAsSuch() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            assertThat(pair.submit(ForwardPair.write(1, 0)).get().isDuplicate()).isFalse();

            assertThat(pair.submit(ForwardPair.write(1, 1)).get().isDuplicate()).isTrue();
        }
    }

    @Test
    void noBatchOvertakesARejectedOne() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.leading = false;
            Result first = pair.submit(ForwardPair.write(1, 0)).get();
            pair.replica.leading = true;

            Result second = pair.submit(ForwardPair.write(2, 0)).get();
            Result firstAgain = pair.submit(ForwardPair.write(1, 1)).get();
            Result secondAgain = pair.submit(ForwardPair.write(2, 1)).get();

            assertThat(first.isApplied()).isFalse();
            assertThat(second.failure()).isEqualTo("NOT_APPLIED an earlier batch failed");
            assertThat(firstAgain.isApplied()).isTrue();
            assertThat(secondAgain.isApplied()).isTrue();
            assertThat(pair.replica.submitted)
                    .extracting(CommandBatch::sequence)
                    .containsExactly(1L, 1L, 2L);
        }
    }

    @Test
    void noBatchOvertakesOneThatArrivedBeforeTheReplicaStarted() throws Exception {
        try (ForwardPair pair = new ForwardPair(1)) {
            CompletableFuture<Result> first = pair.submit(ForwardPair.write(1, 0));
            CompletableFuture<Result> second = pair.submit(ForwardPair.write(2, 0));

            assertThat(first.get().failure()).startsWith("NOT_APPLIED no replica");
            assertThat(second.get().failure()).isEqualTo("NOT_APPLIED an earlier batch failed");
            assertThat(pair.submit(ForwardPair.write(1, 1)).get().isApplied()).isTrue();
        }
    }

    @Test
    void noBatchOvertakesOneWhoseStreamBroke() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.stopServer();
            Result first = pair.submit(ForwardPair.write(1, 0)).get();

            Result second = pair.submit(ForwardPair.write(2, 0)).get();

            assertThat(first.failure()).startsWith("NOT_APPLIED the stream to us-1 broke");
            assertThat(second.failure()).isEqualTo("NOT_APPLIED an earlier batch failed");
        }
    }

    @Test
    void attemptsOfAnOriginAreCountedPerGroup() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.leading = false;
            assertThat(pair.submit(ForwardPair.write(1, 6)).get().isApplied()).isFalse();
            pair.replica.leading = true;

            CommandBatch other = ForwardPair.write(1, 0);

            assertThat(pair.submit("eu/0", other).get().failure()).isEqualTo("NOT_APPLIED no replica of eu/0");
        }
    }

    @Test
    void oversizedRequestIsRejectedAndTheStreamSurvives() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            CommandBatch tooLong = new CommandBatch(6, 1);
            Batches.write(tooLong, 0, 0, Args.of("SET", "k", "v".repeat(ForwardClient.MESSAGE_BYTES_MAX)));

            Result result = pair.submit(tooLong).get();

            assertThat(result.failure()).startsWith("NOT_APPLIED a request of ");
            assertThat(pair.submit(ForwardPair.write(1, 0)).get().isApplied()).isTrue();
        }
    }

    @Test
    void oversizedReadReplyBecomesAnErrorAndTheStreamSurvives() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.valueOf(ForwardPair.REPLY_BYTES_MAX + 1);

            Reply reply = pair.read().get();

            assertThat(reply)
                    .isInstanceOfSatisfying(
                            Reply.Failure.class,
                            failure -> assertThat(failure.line())
                                    .startsWith("ERR max reply size exceeded. Limit: 10485760 bytes, Actual: "));
        }
    }

    /** The limit undercounts numbers. Without this error, the read would be retried until its timeout. */
    @Test
    @Tag("long")
    void readReplyWithinItsLimitMayExceedTheMessageSize() throws Exception {
        try (ForwardPair pair = new ForwardPair(0, 70 << 20)) {
            pair.replica.answer(new Reply.Array(Collections.nCopies(8 << 20, new Reply.Int(Long.MAX_VALUE))));

            assertThat(pair.read().get())
                    .isEqualTo(new Reply.Failure("ERR the reply is too long to be sent from the leader"));
        }
    }

    /**
     * A newer version may send such an answer. Ignoring it would stall its sender and all later batches until the
     * timeout.
     */
    @Test
    void undecodableAnswerFailsItsRequestAndTheStreamSurvives() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.mute = true;
            CompletableFuture<Result> concurrent = pair.submit(ForwardPair.write(1, 0));
            pair.replica.awaitSubmitted(1);
            pair.replica.mute = false;
            pair.replica.isMalformed = true;

            assertThat(pair.submit(ForwardPair.write(2, 0)).get().failure())
                    .isEqualTo("UNKNOWN an answer that cannot be read: 0 replies to 1 commands");

            assertThat(concurrent).isNotDone();
        }
    }

    /** Otherwise everything in flight on the stream would be lost, again on each retry of the read. */
    @Test
    void failingReadReturnsAnErrorAndTheStreamSurvives() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.mute = true;
            CompletableFuture<Result> concurrent = pair.submit(ForwardPair.write(1, 0));
            pair.replica.awaitSubmitted(1);
            pair.replica.broken = true;

            assertThat(pair.readAtMinIndex().get()).isInstanceOf(Reply.Failure.class);

            assertThat(concurrent).isNotDone();
        }
    }

    /** A client may have forged the index. */
    @Test
    void readDoesNotWaitForAnUnappliedMinIndex() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.behind = true;
            pair.readers = action -> Thread.ofPlatform().name("reader").start(action);

            assertThat(pair.readAtMinIndex(1L << 40).get()).isEqualTo(Reply.OK);
            assertThat(pair.replica.reader).as("of what is newest").isEqualTo("reader");
        }
    }

    /** Otherwise its sender would wait until its own timeout, and ask no other node. */
    @Test
    void timedOutWaitForAnIndexIsReported() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.behind = true;

            assertThat(pair.whenApplied(1).get()).isFalse();

            pair.replica.behind = false;
            assertThat(pair.whenApplied(1).get()).isTrue();
        }
    }

    @Test
    void appliedEntryIsNotOnDiskUntilItIsSynced() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.synced(false);

            assertThat(pair.whenApplied(0).get()).isTrue();
            assertThat(pair.whenOnDisk(0).get()).isFalse();

            pair.replica.synced(true);
            assertThat(pair.whenOnDisk(0).get()).isTrue();
            assertThat(pair.whenOnDiskWithRecordsOf(0).get()).isTrue();
            assertThat(pair.whenOnDiskWithRecordsOf(7).get()).isFalse();
        }
    }

    /** Its index may be as high, because it still has the old entries after all voters lost their disks. */
    @Test
    void replicaOfAnotherIncarnationHasNotAppliedTheIndex() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            long present = pair.replica.incarnation();

            assertThat(pair.whenApplied(present + 1, 1).get()).isFalse();
            assertThat(pair.whenApplied(0, 1).get()).isTrue();
        }
    }

    /** Behind a partition, the old leader may still have a majority of the old voters. */
    @Test
    void leaderFromBeforeAFailoverRejectsReadsAndSeesTheEpochOfWrites() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            CommandBatch write = ForwardPair.write(1, 0);
            write.epoch(7);
            var _ = pair.submit(write);

            assertThatThrownBy(pair.readInEpoch(7)::get).hasMessageContaining("before a failover");
            assertThat(pair.replica.submitted).extracting(CommandBatch::epoch).containsExactly(7L);
        }
    }

    /** After a failover it has different entries at the same indexes, so WAIT would confirm a lost write. */
    @Test
    void replicaOfAnotherEpochHasNotAppliedTheIndex() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            long incarnation = pair.replica.incarnation();

            assertThat(pair.whenApplied(incarnation, pair.replica.epoch() + 1, 1)
                            .get())
                    .isFalse();
            assertThat(pair.whenApplied(incarnation, pair.replica.epoch(), 1).get())
                    .isTrue();
        }
    }

    @Test
    void repliesOfABatchNeverExceedTheMessageSize() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.valueOf(9 << 20);

            Result result = pair.submit(ForwardPair.writeAndReads(10)).get();

            assertThat(result.isApplied()).as(result.failure()).isTrue();
            assertThat(result.replies()).hasSize(11).startsWith(Reply.OK);
            assertThat(result.replies().stream().filter(Reply.Bulk.class::isInstance))
                    .hasSize(7);
            assertThat(result.replies().getLast())
                    .isInstanceOfSatisfying(
                            Reply.Failure.class,
                            failure -> assertThat(failure.line()).contains("together are too long"));
        }
    }

    @Test
    @Tag("long")
    void manyLargeRepliesAllArrive() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            pair.replica.valueOf(1 << 20);
            List<CompletableFuture<Reply>> replies = new ArrayList<>();

            for (int i = 0; i < 200; i++) {
                replies.add(pair.read().thenApply(reply -> reply instanceof Reply.Bulk ? Reply.OK : reply));
            }

            for (CompletableFuture<Reply> reply : replies) {
                assertThat(reply.get()).isEqualTo(Reply.OK);
            }
        }
    }

    @Test
    void batchInFlightOnABrokenStreamIsUnknown() throws Exception {
        try (ForwardPair pair = new ForwardPair()) {
            assertThat(pair.submit(ForwardPair.write(1, 0)).get().isApplied()).isTrue();
            pair.replica.mute = true;
            CompletableFuture<Result> unanswered = pair.submit(ForwardPair.write(2, 0));
            pair.replica.awaitSubmitted(2);

            pair.stopServer();

            assertThat(unanswered.get().failure()).startsWith("UNKNOWN the stream to us-1 broke");
            assertThatThrownBy(() -> pair.read().get()).isInstanceOf(ExecutionException.class);
        }
    }
}
