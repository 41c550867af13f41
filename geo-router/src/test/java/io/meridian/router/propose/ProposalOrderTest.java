// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.Catalog;
import io.meridian.router.LoopContext;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.acl.Credentials;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.route.Peers;
import io.meridian.router.stats.Counters;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.RouterHost;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.router.token.SessionToken;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order in which a proposal buffer sends its batches across leader changes. */
class ProposalOrderTest {
    private static final long RETRY_MILLIS = 20;

    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "eu-1", time.loop());
    private final SentBatches peers = new SentBatches();
    private final List<Reply> replies = new ArrayList<>();
    private final Router router = new Router(
            new Router.Settings("eu-1", 60_000, 0, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
            Topologies.of("us us-1 us-2 us-3", "eu eu-1"),
            Map.of("us/0", replica),
            new Credentials(new Catalog(List.of(), Optional.empty()), AllCommands.TABLE),
            peers,
            new RouterHost(),
            new Counters(AllCommands.TABLE, Environment.of(NodeClock.ofSystem())),
            SingleNode.tokens(),
            new BlockedClients(time::nanos, SharedBudget.standalone(1 << 24)),
            new LongReads(Environment.of(NodeClock.ofSystem())),
            time.environment(new AtomicLong(1)::getAndIncrement));
    private final LoopContext loopContext = router.loopContext(time.loop());
    private final RouterSession session = loopContext.open(Frontend.RESP, new SilentConnection());
    private final ProposalBuffer proposalBuffer = Routers.proposalBuffer(router, loopContext);

    @Test
    void nothingIsSentToANewLeaderWhileABatchIsInFlightToTheOld() {
        replica.follow("us-1");
        write("1");
        time.settle();
        assertThat(peers.sent).containsExactly("us-1: 1 attempt 0");

        write("2");
        time.after(0, () -> assertThat(peers.sent).hasSize(1));
        peers.completions.getFirst().failed(CommandBatch.Outcome.NOT_APPLIED, "not the leader");
        // The replica learns of the new leader before the iteration ends, and the loop is notified only afterwards.
        replica.follow("us-2");
        time.settle();

        assertThat(peers.sent).containsExactly("us-1: 1 attempt 0", "us-2: 1 attempt 1", "us-2: 2 attempt 1");
    }

    /** The link may be in backoff, because that node was down a moment ago. */
    @Test
    void backoffToANewLeaderEndsBeforeAnythingIsSent() {
        replica.follow("us-1");
        write("1");
        time.settle();

        replica.follow("us-2");
        assertThat(peers.leaders).containsExactly("us-1", "us-2");
        assertThat(peers.sent).hasSize(1);
        time.settle();

        assertThat(peers.sent).endsWith("us-2: 1 attempt 1");
    }

    /** Without the delay, two failing batches would trigger immediate retries at the other voter forever. */
    @Test
    void retryIsDelayedWhenNoNodeIsReachable() {
        replica.follow("us-1");
        write("1");
        time.settle();
        write("2");
        time.settle();
        replica.lead(false);
        peers.isBroken = true;

        for (Peers.ForwardCompletion sent : peers.completions) {
            sent.leaderHint("us-2");
            sent.failed(CommandBatch.Outcome.NOT_APPLIED, "not the leader");
        }
        time.settle();

        assertThat(peers.sent).hasSize(4).endsWith("us-2: 1 attempt 1", "us-2: 2 attempt 1");
        time.pass(RETRY_MILLIS);
        assertThat(peers.sent).hasSize(6);
    }

    /** A node whose replica has stopped or never started would not learn of a leader otherwise. */
    @Test
    void voterIsTriedIfNoLeaderIsKnown() {
        replica.lead(false);

        write("1");
        time.pass(RETRY_MILLIS);

        assertThat(peers.sent).containsExactly("us-1: 1 attempt 1");
    }

    /** Two batches that reached no node time out in the same tick. */
    @Test
    void batchThatReachedNoNodeIsNotUnknown() {
        replica.lead(false);
        peers.isBroken = true;

        write("1");
        time.settle();
        write("2");
        time.settle();
        time.pass(61_000);

        assertThat(replies).hasSize(2);
        assertThat(replies.toString()).doesNotContain("UNKNOWN");
    }

    @Test
    void alwaysRejectedWriteIsNotUnknownIfItTimesOutMidAttempt() {
        sendAgainJustBeforeTheDeadline();

        fail(1, CommandBatch.Outcome.NOT_APPLIED);

        assertThat(replies).singleElement().asString().contains("CLUSTERDOWN", "nothing was applied");
        assertThat(peers.sent).hasSize(2);
    }

    @Test
    void lastAttemptUnansweredForASecondIsUnknown() {
        sendAgainJustBeforeTheDeadline();

        time.pass(800);

        assertThat(replies).singleElement().asString().contains("UNKNOWN");
    }

    private void sendAgainJustBeforeTheDeadline() {
        replica.follow("us-1");
        write("1");
        time.pass(59_950);
        fail(0, CommandBatch.Outcome.NOT_APPLIED);
        time.pass(300);
    }

    @Test
    void writeThatNeverGotAConnectionIsNotUnknown() {
        peers.isConnecting = true;
        replica.follow("us-1");
        write("1");
        time.pass(1_000);
        replica.follow("us-2");

        time.pass(59_000);

        assertThat(peers.sent).containsExactly("us-1: 1 attempt 0", "us-2: 1 attempt 1");
        assertThat(replies).singleElement().asString().contains("CLUSTERDOWN", "nothing was applied");
    }

    /** The session's token has index 10. A presumed leader that accepts no writes is at index 5. */
    @Test
    void readAfterARejectedWriteRespectsTheMinIndex() {
        replica.follow("us-1");
        session.consistencyControl().raise(new SessionToken(List.of(new SessionToken.Seen("us/0", 7, 10))));
        write("1");
        time.settle();
        read(session, "own");
        time.settle();

        peers.completions.get(0).failed(CommandBatch.Outcome.TAKES_NO_WRITES, "no space left");
        peers.completions.get(1).failed(CommandBatch.Outcome.NOT_APPLIED, "an earlier batch failed");
        time.pass(RETRY_MILLIS);
        peers.completions.get(2).applied(answers(1), 7, 5, false);
        time.settle();

        assertThat(replies).hasSize(2).endsWith(RouterErrors.READ_ABORTED);
    }

    @Test
    void writesAreNotResentToALeaderThatAcceptsNone() {
        replica.follow("us-1");
        write("1");
        time.settle();

        fail(0, CommandBatch.Outcome.TAKES_NO_WRITES);
        write("2");
        time.pass(RETRY_MILLIS);

        assertThat(replies)
                .containsExactly(
                        new Reply.Failure("MISCONF group us/0 takes no writes, nothing was applied: no space left"));
        assertThat(peers.sent).containsExactly("us-1: 1 attempt 0", "us-1: 2 attempt 1");
    }

    /** Such a leader still accepts deletions, but would reject a batch that also has another client's write. */
    @Test
    void deletionsAreBatchedSeparatelyWhileTheLeadersDiskIsFull() {
        replica.follow("us-1");
        write("1");
        time.settle();
        fail(0, CommandBatch.Outcome.TAKES_NO_WRITES);
        time.pass(RETRY_MILLIS);

        remove("1");
        write("2");
        time.settle();
        assertThat(peers.sent).hasSize(3);
        peers.completions.get(1).applied(answers(1), 7, 1, false);
        peers.completions.get(2).applied(answers(1), 7, 2, false);
        time.settle();

        remove("1");
        write("2");
        time.settle();
        assertThat(peers.sent).as("together again").hasSize(4);
    }

    @Test
    void possiblyAppliedWriteIsResentEvenIfNoWritesAreAccepted() {
        replica.follow("us-1");
        write("1");
        time.settle();

        fail(0, CommandBatch.Outcome.UNKNOWN);
        fail(1, CommandBatch.Outcome.TAKES_NO_WRITES);
        assertThat(replies).isEmpty();
        peers.completions.get(2).applied(new Reply[] {Reply.OK}, 7, 1, true);
        time.settle();

        assertThat(replies).containsExactly(Reply.OK);
    }

    /**
     * INCR n, GET n, INCR n were applied but not answered. If GET ran again, it would return 2 between the replies 1
     * and 2.
     */
    @Test
    void resentReadDoesNotSeeLaterWritesOfItsSession() {
        replica.follow("us-1");
        write("1");
        read(session, "own");
        write("2");
        read(session, "last");
        read(loopContext.open(Frontend.RESP, new SilentConnection()), "of another session");
        time.settle();
        fail(0, CommandBatch.Outcome.UNKNOWN);

        peers.completions.get(1).applied(answers(5), 7, 1, true);
        time.settle();

        assertThat(replies).containsExactly(answer(0), RouterErrors.READ_ABORTED, answer(2), answer(3), answer(4));
    }

    @Test
    void resentReadSucceedsIfItsBatchWasNotAppliedBefore() {
        replica.follow("us-1");
        write("1");
        read(session, "own");
        write("2");
        time.settle();
        fail(0, CommandBatch.Outcome.UNKNOWN);

        peers.completions.get(1).applied(answers(3), 7, 1, false);
        time.settle();

        assertThat(replies).containsExactly(answers(3));
    }

    /** Its batch has no writes, so the group cannot detect that it is a duplicate. */
    @Test
    void readOnlyBatchDoesNotSeeLaterBatchesOfItsSession() {
        replica.follow("us-1");
        write("1");
        time.settle();
        read(session, "own");
        time.settle();
        write("2");
        time.settle();
        read(session, "last");
        time.settle();
        for (Peers.ForwardCompletion sent : List.copyOf(peers.completions)) {
            sent.failed(CommandBatch.Outcome.UNKNOWN, "the stream broke");
        }
        time.pass(RETRY_MILLIS);

        for (int position = 4; position < 8; position++) {
            peers.completions.get(position).applied(answers(1), 7, position, position % 2 == 0);
        }
        time.settle();

        assertThat(replies).containsExactly(answer(0), RouterErrors.READ_ABORTED, answer(0), answer(0));
    }

    @Test
    void readsCountTowardsTheBatchSizeLimit() {
        replica.follow("us-1");

        write("v");
        for (int i = 0; i < 5; i++) {
            read(session, "k".repeat(100 * 1024));
        }
        time.settle();

        assertThat(peers.sent).hasSize(3);
    }

    private static Reply answer(int position) {
        return Reply.Bulk.of("answer " + position);
    }

    private static Reply[] answers(int count) {
        return IntStream.range(0, count).mapToObj(ProposalOrderTest::answer).toArray(Reply[]::new);
    }

    private void read(RouterSession reader, String key) {
        Args args = Args.of("GET", key);
        Command.Read get = (Command.Read) router.commands().require(args);
        proposalBuffer.read(
                Routers.senderOf(reader),
                replies::add,
                0,
                0,
                get.spec(),
                get.parser().parse(args),
                args);
    }

    private void write(String value) {
        write(Args.of("SET", "k", value));
    }

    /** One connection's failure must not affect the other clients of the batch. */
    @Test
    void failingSinkDoesNotBlockOtherReplies() {
        replica.follow("us-1");
        Args line = Args.of("SET", "k", "v");
        ReplySink broken = _ -> {
            throw new IllegalStateException("as if it were full");
        };
        proposalBuffer.write(
                Routers.senderOf(session),
                broken,
                0,
                0,
                router.commands().require(line).spec(),
                line,
                true);
        write(line);
        time.settle();
        peers.completions.getFirst().applied(new Reply[] {Reply.OK, Reply.OK}, EngineReplica.INCARNATION, 0, false);
        time.settle();

        assertThat(replies).containsExactly(Reply.OK);
    }

    private void remove(String key) {
        write(Args.of("DEL", key));
    }

    @Test
    void aDatabaseThatMayBeAsleepOnTheLeaderSharesNoBatch() {
        replica.follow("us-1");
        assertThat(batchesOf(1, 2, 2)).containsExactly(1L, 2L, 2L);
        time.settle();
        peers.completions.get(0).applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, 0, false);
        peers.completions.get(1).applied(new Reply[] {Reply.OK, Reply.OK}, EngineReplica.INCARNATION, 0, false);
        time.settle();

        assertThat(batchesOf(1, 2, 1, 3, 3, 2, 1)).containsExactly(3L, 3L, 3L, 4L, 4L, 5L, 5L);
        time.pass(1_000);
        assertThat(batchesOf(1, 2)).containsExactly(6L, 7L);
    }

    /** Writes to each database, and returns the sequences of the writes' batches. */
    private List<Long> batchesOf(int... databases) {
        return IntStream.of(databases)
                .mapToObj(database -> write(database, Args.of("SET", "k", "v")))
                .toList();
    }

    private void write(Args args) {
        var _ = write(0, args);
    }

    private long write(int database, Args args) {
        return proposalBuffer.write(
                Routers.senderOf(session),
                replies::add,
                database,
                0,
                router.commands().require(args).spec(),
                args,
                true);
    }

    /** Fails the batch that was sent at this position, and lets the resend happen. */
    private void fail(int position, CommandBatch.Outcome outcome) {
        peers.completions.get(position).failed(outcome, "no space left");
        time.pass(RETRY_MILLIS);
    }

    /** Records the sent batches. The test answers them, unless the link is broken, which fails them immediately. */
    private static final class SentBatches extends NoPeers {
        private final List<String> sent = new ArrayList<>();
        private final List<ForwardCompletion> completions = new ArrayList<>();
        private final List<String> leaders = new ArrayList<>();
        private boolean isBroken;
        private boolean isConnecting;

        @Override
        public void becameLeader(String node) {
            leaders.add(node);
        }

        @Override
        public boolean cancelUnsent(String node, String group, CommandBatch batch) {
            return isConnecting;
        }

        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            sent.add(node + ": " + batch.sequence() + " attempt " + batch.attempt());
            if (isBroken) {
                completion.failed(CommandBatch.Outcome.NOT_APPLIED, "no stream");
            } else {
                completions.add(completion);
            }
        }

        @Override
        public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
            throw new IllegalStateException("no read was expected");
        }

        @Override
        public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
            throw new IllegalStateException("no question was expected");
        }
    }
}
