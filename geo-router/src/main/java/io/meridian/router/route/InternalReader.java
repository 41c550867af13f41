// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.KeyNeeds;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Topology;
import io.meridian.router.common.NodeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Runs the node's own queries on any group, with one attempt each. Safe for any thread that may block. */
public final class InternalReader {
    private final NodeContext context;
    private final RouteTable routeTable;
    private final Peers peers;

    public InternalReader(NodeContext context, RouteTable routeTable, Peers peers) {
        this.context = context;
        this.routeTable = routeTable;
        this.peers = peers;
    }

    /** Creates a proposer for the node's own commands to the same groups. */
    InternalProposer newProposer() {
        return new InternalProposer(context, routeTable, peers);
    }

    public CatchUp catchUp() {
        return new CatchUp(context, routeTable, peers);
    }

    long nanos() {
        return context.nanos();
    }

    void pause(long millis) throws InterruptedException {
        context.environment().clock().sleep(millis);
    }

    /** The topology that the routes follow. */
    public Topology topology() {
        return context.topology();
    }

    public Optional<GroupRoute> route(String group) {
        return routeTable.find(group);
    }

    /**
     * Runs a query on the group's latest committed state.
     *
     * @return the reply, and the entry up to which it saw the log
     * @throws TimeoutException if the leader is unknown, refuses or does not answer in time
     */
    public InternalProposer.Result readNewest(String group, int database, Args line, long timeoutMillis)
            throws InterruptedException, TimeoutException {
        GroupRoute route = requireRoute(group);
        Answer answer = new Answer(route, route.leader().orElse(""));
        Replica own = route.localReplica();
        if (answer.node().isEmpty()) {
            answer.failed("it has no leader");
        } else if (!answer.node().equals(context.self())) {
            peers.read(answer.node(), Peers.ForwardedRead.newest(group, answer.epoch, database, line), answer);
        } else if (own == null || !route.servesLocally()) {
            answer.failed("this node's replica is not serving");
        } else {
            Runnable read = () -> own.readLinearizable(database, 0, queryOf(line), Thread::startVirtualThread, answer);
            if (KeyNeeds.countsKeys(context.commands().require(line).spec())) {
                own.sleepers().whenExpiredAreRemoved(database, read);
            } else {
                read.run();
            }
        }
        return answer.await(timeoutMillis);
    }

    /**
     * Runs a query on the local replica or the upstream, which may lag. It goes to the leader if neither is receiving
     * the group's entries.
     */
    public InternalProposer.Result readNearest(String group, int database, Args line, long timeoutMillis)
            throws InterruptedException, TimeoutException {
        GroupRoute route = requireRoute(group);
        long epoch = route.epoch();
        Replica own = route.localReplica();
        if (own != null && own.isLive() && route.servesLocally()) {
            Reply reply = own.read(database, 0, queryOf(line));
            return new InternalProposer.Result(
                    reply, new Layout.Fence(group, own.incarnation(), own.visibleIndex(), epoch));
        }
        return readAtUpstream(route, database, line, 0, 0, timeoutMillis);
    }

    /** Runs a query on a state that includes an entry: at the upstream or, if there is none, at the leader. */
    public InternalProposer.Result readAtUpstream(
            GroupRoute route, int database, Args line, long minIndex, long incarnation, long timeoutMillis)
            throws InterruptedException, TimeoutException {
        String upstream =
                route.remote().map(remote -> remote.status().upstream()).orElse("");
        if (upstream.isEmpty()) {
            return readNewest(route.name(), database, line, timeoutMillis);
        }
        Answer answer = new Answer(route, upstream);
        peers.read(
                upstream,
                new Peers.ForwardedRead(route.name(), answer.epoch, database, 0, false, minIndex, incarnation, line),
                answer);
        return answer.await(timeoutMillis);
    }

    /** Asks a node, which may be this one, whether its replica has applied an entry and synced it to disk. */
    CompletableFuture<Boolean> hasOnDisk(String node, Layout.Fence entry, Duration timeout) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Replica own = route(entry.group()).map(GroupRoute::localReplica).orElse(null);
        if (!node.equals(context.self())) {
            peers.whenApplied(
                    node,
                    new Peers.AwaitedEntry(entry, true),
                    () -> answer.complete(true),
                    () -> answer.complete(false));
        } else if (own == null) {
            answer.complete(false);
        } else {
            var _ = own.whenApplied(
                    entry.index(),
                    timeout.toMillis(),
                    isApplied -> answer.complete(isApplied
                            && own.isOnDisk(entry.index())
                            && own.epoch() == entry.epoch()
                            && own.hasIncarnation(entry.incarnation())));
        }
        return answer;
    }

    private GroupRoute requireRoute(String group) throws TimeoutException {
        return route(group).orElseThrow(() -> new TimeoutException("this node has no route to group " + group));
    }

    private Command.Query queryOf(Args line) {
        return ((Command.Read) context.commands().require(line))
                .parser()
                .parse(line)
                .answering();
    }

    private static final class Answer extends LeaderRequest implements Replica.ReadCompletion {
        private final GroupRoute route;
        private final long epoch;
        private final CountDownLatch ended = new CountDownLatch(1);
        private volatile InternalProposer.@Nullable Result result;
        private volatile String reason;

        Answer(GroupRoute route, String node) {
            super(node);
            this.route = route;
            this.epoch = route.epoch();
            this.reason = "node " + node + " is silent";
        }

        @Override
        public void done(Reply reply, Replica.ReadPosition position) {
            result = new InternalProposer.Result(
                    reply, new Layout.Fence(route.name(), position.incarnation(), position.index(), epoch));
            ended.countDown();
        }

        @Override
        public void failed(String given) {
            var _ = reportFailure(route);
            reason = given;
            ended.countDown();
        }

        InternalProposer.Result await(long timeoutMillis) throws InterruptedException, TimeoutException {
            InternalProposer.Result done = ended.await(timeoutMillis, TimeUnit.MILLISECONDS) ? result : null;
            if (done == null) {
                throw new TimeoutException("group " + route.name() + " does not answer: " + reason);
            }
            return done;
        }
    }
}
