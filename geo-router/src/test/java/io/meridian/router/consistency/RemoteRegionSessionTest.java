// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Consistency;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.router.token.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A session on a learner outside the region of the three voters, whose answers the test supplies. */
class RemoteRegionSessionTest {
    private static final long RETRY_MILLIS = 20;
    private static final long LOCAL_WAIT_MILLIS = 50;

    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "eu-1", time.loop());
    private final List<Reply> replies = new ArrayList<>();
    // The nodes that reads were sent to, and the unanswered reads.
    private final List<String> asked = new ArrayList<>();
    private final List<Replica.ReadCompletion> reads = new ArrayList<>();
    private final RouterSession session = open();

    private RouterSession open() {
        Router router = Routers.of(
                new Router.Settings("eu-1", 60_000, LOCAL_WAIT_MILLIS, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us us-1 us-2 us-3", "eu eu-1", "ap ap-1"),
                replica,
                new Others(),
                time,
                new AtomicLong(1)::getAndIncrement);
        return router.loopContext(time.loop()).open(Frontend.RESP, new SilentConnection());
    }

    private void send(String line) {
        assertThat(session.execute(Args.of(line.split(" ")), replies::add)).isTrue();
    }

    @Test
    void waitForZeroRegionsCountsTheLocalRegionWithoutAsking() {
        send("WAIT 0 1000");

        assertThat(replies).containsExactly(Reply.ONE);
    }

    @Test
    void waitaofCountsTheLocalRegionOnlyOnceItsLogIsSynced() {
        replica.synced(false);
        send("WAITAOF 1 0 0");
        send("WAITAOF 1 1 1000");
        time.pass(2 * ReplicationWait.RETRY_MILLIS);
        assertThat(replies).containsExactly(new Reply.Array(List.of(Reply.ONE, Reply.ZERO)));

        replica.synced(true);
        time.pass(ReplicationWait.RETRY_MILLIS);

        assertThat(replies).hasSize(2).endsWith(new Reply.Array(List.of(Reply.ONE, Reply.ONE)));
    }

    /** It still has the group's data from before all voters lost their disks. */
    @Test
    void replicaOfAnotherIncarnationDoesNotCountAsARegion() {
        send("SET k v");
        time.settle();
        send("WAIT 0 1000");

        replica.incarnation(EngineReplica.INCARNATION + 1);
        send("WAIT 0 1000");

        assertThat(replies).containsExactly(Reply.OK, Reply.ONE, Reply.ZERO);
    }

    /** Otherwise voters would be skipped, possibly including the leader. */
    @Test
    void manyFailuresAtOneNodeAdvanceToTheNextVoterOnce() {
        replica.lead(false);
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET a");
        time.pass(RETRY_MILLIS);
        send("GET b");
        send("GET c");
        assertThat(asked).containsExactly("us-1", "us-1", "us-1");

        reads.forEach(read -> read.failed("does not lead"));
        time.pass(RETRY_MILLIS);

        assertThat(asked).hasSize(6).endsWith("us-2", "us-2", "us-2");
    }

    @Test
    void readFollowsALeaderHintImmediately() {
        replica.lead(false);
        session.consistencyControl().level(Consistency.LINEARIZABLE);
        send("GET a");
        time.pass(RETRY_MILLIS);

        reads.getFirst().leaderHint("us-3");
        reads.getFirst().failed("does not lead");
        time.settle();

        assertThat(asked).containsExactly("us-1", "us-3");
    }

    /** A log entry would cost work in every region. */
    @Test
    void readOnlyTransactionWaitsForTheLocalReplicaLikeARead() {
        session.consistencyControl()
                .claim(SingleNode.tokens()
                        .write(new SessionToken(List.of(new SessionToken.Seen("us/0", EngineReplica.INCARNATION, 1)))));
        send("MULTI");
        send("GET k");
        send("EXEC");
        time.pass(LOCAL_WAIT_MILLIS - 1);
        assertThat(replica.appliedIndex()).isZero();
        assertThat(replies).hasSize(2);

        time.pass(1);
        time.settle();

        assertThat(replica.appliedIndex()).as("no entry was needed").isZero();
        assertThat(replies).last().isEqualTo(new Reply.Array(List.of(Reply.NIL)));
    }

    private final class Others extends NoPeers {
        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            throw new IllegalStateException("no batch was expected");
        }

        @Override
        public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
            asked.add(node);
            reads.add(completion);
        }

        @Override
        public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
            assertThat(entry.isOnDisk())
                    .as("only WAITAOF asks other regions here")
                    .isTrue();
            unknown.run();
        }
    }
}
