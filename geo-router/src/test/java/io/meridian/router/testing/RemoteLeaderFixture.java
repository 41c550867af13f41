// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.testing.Batches;
import io.meridian.metadata.Topology;
import io.meridian.proto.TopologyRecord;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Peers;
import io.meridian.router.token.SessionToken;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A session on a node with a replica, and a remote leader whose answers the test supplies. */
public abstract class RemoteLeaderFixture {
    public static final long TIMEOUT_MILLIS = 600;
    public static final long LOCAL_WAIT_MILLIS = 50;

    public final ManualTime time = new ManualTime();
    public final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    public final List<LeaderRead> leaderReads = Collections.synchronizedList(new ArrayList<>());
    // The batches that the remote leader has received, for the test to answer.
    public final List<Peers.ForwardCompletion> written = new ArrayList<>();
    public long writtenEpoch;
    public boolean acceptsWrites;
    // How writes fail while the leader accepts none.
    public CommandBatch.Outcome writeOutcome = CommandBatch.Outcome.NOT_APPLIED;
    public final List<String> appliedRequests = new ArrayList<>();
    public final List<String> replies = new ArrayList<>();
    // Subclasses override only topology(), which reads none of their fields.
    @SuppressWarnings("this-escape")
    public final Router router = newRouter();

    public final RouterSession session = router.loopContext(time.loop()).open(Frontend.RESP, new SilentConnection());

    public record LeaderRead(String node, Peers.ForwardedRead read, Replica.ReadCompletion completion) {
        public void answer(String value, long index) {
            completion.done(Reply.Bulk.of(value), new Replica.ReadPosition(EngineReplica.INCARNATION, index, true, 0));
        }

        /** Answers as if the entry at this index were only partly applied. */
        public void answerPartly(String value, long index) {
            completion.done(Reply.Bulk.of(value), new Replica.ReadPosition(EngineReplica.INCARNATION, index, false, 0));
        }
    }

    private Router newRouter() {
        return Routers.of(
                new Router.Settings(
                        "here", TIMEOUT_MILLIS, LOCAL_WAIT_MILLIS, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                topology(),
                replica,
                new RemoteLeader(),
                time,
                new AtomicLong(1)::getAndIncrement);
    }

    /** By default the node is in the home region. */
    public Topology topology() {
        return Topologies.of("us here home", "eu far");
    }

    public final class RemoteLeader extends NoPeers {
        @Override
        public void submit(
                String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
            if (acceptsWrites) {
                written.add(completion);
                writtenEpoch = batch.epoch();
            } else {
                completion.failed(writeOutcome, "takes no writes");
            }
        }

        @Override
        public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
            leaderReads.add(new LeaderRead(node, read, completion));
        }

        @Override
        public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
            appliedRequests.add(node + " " + entry.position().index());
            if (appliedRequests.size() < 3) {
                unknown.run();
            } else {
                arrived.run();
            }
        }
    }

    public boolean send(String line) {
        return session.execute(
                Args.of(line.split(" ")),
                reply -> replies.add(
                        switch (reply) {
                            case Reply.Bulk bulk -> bulk.bytes().toString();
                            case Reply.Failure failure -> failure.line();
                            default -> reply.toString();
                        }));
    }

    /** Applies entries up to this index. Each sets k to its own index. */
    public void apply(int index) {
        session.consistencyControl().claim(SingleNode.tokens().write(new SessionToken(List.of())));
        for (long i = replica.appliedIndex() + 1; i <= index; i++) {
            write(i, "SET", "k", String.valueOf(i));
        }
        time.settle();
    }

    public void write(long sequence, String... words) {
        CommandBatch batch = new CommandBatch(99, sequence);
        Batches.write(batch, 0, 0, Args.of(words));
        replica.submit(batch, new CommandBatch.Completion() {
            @Override
            public void applied(Reply[] all, long incarnation, long at, boolean isDuplicate) {}

            @Override
            public void failed(CommandBatch.Outcome outcome, String reason) {
                throw new AssertionError(reason);
            }
        });
    }

    /** Announces a failover to the node, and moves its replica to the new epoch. */
    public void failOver(long epoch) {
        TopologyRecord.Builder next = topology().record().toBuilder();
        next.getGroupsBuilder(0).getLineageBuilder().getEpochBuilder().setNumber(epoch);
        GroupRoute route = Routers.routeOf(session);
        route.group(new Topology(next.build()).findGroup(route.id()).orElseThrow());
        replica.epoch(epoch);
    }

    public void claimIndex(long index) {
        session.consistencyControl()
                .claim(SingleNode.tokens()
                        .write(new SessionToken(
                                List.of(new SessionToken.Seen("us/0", EngineReplica.INCARNATION, index)))));
    }
}
