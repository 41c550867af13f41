// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.budget.ClientBuffers;
import io.meridian.router.budget.UnreadReplies;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.Loop;
import io.meridian.router.consistency.ReadRounds;
import io.meridian.router.propose.ProposalBuffers;
import io.meridian.router.pubsub.Subscribers;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import io.meridian.router.route.LeaderCalls;
import io.meridian.router.route.RegionWait;
import io.meridian.router.session.GroupAccess;
import io.meridian.router.stats.LoopCommandStats;
import io.meridian.router.stats.LoopTraffic;
import io.meridian.router.tracking.TrackingTable;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The sessions of one event loop, and the state they share. Within one iteration of the loop, all writes to a group
 * become one batch, and all replies to a connection one flush.
 *
 * <p>Confined to the loop's thread, so nothing here needs a lock.
 */
public final class LoopContext {
    private final NodeParts node;
    private final Loop loop;
    private final GroupAccess groups;
    private final TrackingTable trackingTable = new TrackingTable();
    private final Subscribers listeners;
    private final LoopCommandStats timing;
    private final LoopTraffic traffic;
    private final UnreadReplies unreadReplies;

    LoopContext(NodeParts node, ScheduledExecutorService executor) {
        this.node = node;
        this.traffic = node.traffic().newLoop();
        this.loop = new Loop(executor, node.context().nextOrigin());
        this.groups = new GroupAccess(
                new ProposalBuffers(
                        node.context(),
                        loop,
                        node.peers(),
                        new RegionWait(node.context(), loop, node.peers(), node.routeTable()),
                        node.blockedClients(),
                        node.counters(),
                        node.longReads().budgets()),
                new LeaderCalls(loop),
                new ReadRounds(node.context(), loop, node.peers()),
                node.peers(),
                new InternalReader(node.context(), node.routeTable(), node.peers()),
                node.longReads(),
                node.blockedClients());
        this.listeners = new Subscribers(
                loop,
                node.pubSub().registry(),
                trackingTable,
                node.sessions().rules().events(),
                budget());
        this.unreadReplies = new UnreadReplies(budget());
        this.timing = new LoopCommandStats(node.context().commands(), node.counters());
    }

    /** Opens a session for a new connection of this loop. */
    public RouterSession open(Frontend frontend, Connection connection) {
        return new RouterSession(node, this, frontend, connection);
    }

    /** See {@link Loop#atIterationEnd}. */
    public void atIterationEnd(Runnable action) {
        loop.atIterationEnd(action);
    }

    /** See {@link Loop#readEnded}. */
    public void readEnded() {
        loop.readEnded();
    }

    /** Runs the action on the loop's thread; may be called from any thread. A stopped loop rejects it. */
    public void run(Runnable action) {
        loop.runOrReject(action);
    }

    public NodeBudget budget() {
        return node.context().budget();
    }

    public ClientBuffers clientBuffers() {
        return node.clientBuffers();
    }

    public UnreadReplies unreadReplies() {
        return unreadReplies;
    }

    Loop loop() {
        return loop;
    }

    GroupAccess groups() {
        return groups;
    }

    TrackingTable trackingTable() {
        return trackingTable;
    }

    Subscribers listeners() {
        return listeners;
    }

    LoopCommandStats timing() {
        return timing;
    }

    LoopTraffic traffic() {
        return traffic;
    }

    /** Notifies the proposal buffer and all open leader calls that a group's leader may have changed. */
    void leaderChanged(GroupRoute route) {
        groups.proposalBuffers().leaderChanged(route);
        groups.leaderCalls().leaderChanged(route);
    }
}
