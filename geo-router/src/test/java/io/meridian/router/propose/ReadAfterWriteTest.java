// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Consistency;
import io.meridian.router.LoopContext;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.acl.Credentials;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.stats.Counters;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.RouterHost;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A read that follows a write is resent alone, to a deposed leader that has not noticed yet. */
class ReadAfterWriteTest {
    private static final long RETRY_MILLIS = 20;

    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "eu-1", time.loop());
    private final SentBatches peers = new SentBatches();
    private final List<Reply> replies = new ArrayList<>();
    private final Router router = new Router(
            new Router.Settings("eu-1", 60_000, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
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
    void readIsRejectedWhileTheWriteWaitsForTheLocalReplica() {
        session.consistencyControl().level(Consistency.SESSION);
        readAtAnOldLeader();
    }

    @Test
    void readIsRejectedAtTheEventualLevelToo() {
        session.consistencyControl().level(Consistency.EVENTUAL);
        readAtAnOldLeader();
    }

    private void readAtAnOldLeader() {
        replica.follow("us-2");
        Args set = Args.of("SET", "k", "new");
        proposalBuffer.write(
                Routers.senderOf(session),
                _ -> {},
                0,
                0,
                router.commands().require(set).spec(),
                set,
                true);
        time.settle();
        Args args = Args.of("GET", "k");
        Command.Read get = (Command.Read) router.commands().require(args);
        proposalBuffer.read(
                Routers.senderOf(session),
                replies::add,
                0,
                0,
                get.spec(),
                get.parser().parse(args),
                args);
        time.settle();

        peers.completions.get(0).applied(new Reply[] {Reply.OK}, EngineReplica.INCARNATION, 10, false);
        time.settle();
        peers.completions.get(1).failed(CommandBatch.Outcome.UNKNOWN, "the stream broke");
        replica.follow("us-1");
        time.pass(RETRY_MILLIS);
        assertThat(peers.sent.getLast()).startsWith("us-1: 2");
        peers.completions.getLast().applied(new Reply[] {Reply.Bulk.of("old")}, EngineReplica.INCARNATION, 5, false);
        time.settle();

        assertThat(replies).containsExactly(RouterErrors.READ_ABORTED);
    }

    private static final class SentBatches extends NoPeers {
        private final List<String> sent = new ArrayList<>();
        private final List<ForwardCompletion> completions = new ArrayList<>();

        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            sent.add(node + ": " + batch.sequence());
            completions.add(completion);
        }
    }
}
