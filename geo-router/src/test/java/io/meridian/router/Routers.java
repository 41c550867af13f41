// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.Topology;
import io.meridian.router.acl.Credentials;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.budget.TimeBudgets;
import io.meridian.router.common.Environment;
import io.meridian.router.common.NodeContext;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.LongReads;
import io.meridian.router.propose.BatchClient;
import io.meridian.router.propose.ProposalBuffer;
import io.meridian.router.pubsub.SubscriberReports;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Peers;
import io.meridian.router.stats.Counters;
import io.meridian.router.stats.Monitors;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.RouterHost;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.router.tracking.ChangeInterests;
import io.meridian.time.NodeClock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Creates routers with simulated peers and time, and exposes their parts to tests in other packages. */
public final class Routers {
    private Routers() {}

    /**
     * Creates the router of a single node, "here".
     *
     * @param requestMillis how long a request is held without a leader
     */
    public static Router alone(EngineReplica replica, ManualTime time, long requestMillis) {
        return of(
                new Router.Settings("here", requestMillis, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us here"),
                replica,
                SingleNode.noPeers(),
                time,
                new AtomicLong(1)::getAndIncrement);
    }

    /**
     * Creates a router with one replica, in which database "main" is open.
     *
     * @param ids supplies the origins of batches
     */
    public static Router of(
            Router.Settings settings,
            Topology topology,
            Replica replica,
            Peers peers,
            ManualTime time,
            LongSupplier ids) {
        return of(settings, topology, replica, peers, time, ids, SingleNode.credentials(Optional.of("main")));
    }

    public static Router of(
            Router.Settings settings,
            Topology topology,
            Replica replica,
            Peers peers,
            ManualTime time,
            LongSupplier ids,
            Credentials credentials) {
        return of(settings, topology, Map.of(replica.group(), replica), peers, time, ids, credentials);
    }

    public static Router of(
            Router.Settings settings,
            Topology topology,
            Map<String, Replica> replicas,
            Peers peers,
            ManualTime time,
            LongSupplier ids,
            Credentials credentials) {
        return new Router(
                settings,
                topology,
                replicas,
                credentials,
                peers,
                new RouterHost(),
                new Counters(AllCommands.TABLE, Environment.of(NodeClock.ofSystem())),
                SingleNode.tokens(),
                new BlockedClients(time::nanos, SharedBudget.standalone(1 << 24)),
                new LongReads(Environment.of(NodeClock.ofSystem())),
                time.environment(ids));
    }

    /** The route to the router's first group. */
    public static GroupRoute route(Router router) {
        return router.parts().routeTable().all().getFirst();
    }

    static NodeContext context(Router router) {
        return router.parts().context();
    }

    public static ChangeInterests interests(Router router) {
        return router.parts().tracking().interests();
    }

    public static Monitors monitors(Router router) {
        return router.parts().monitors();
    }

    public static BlockedClients blockedClients(Router router) {
        return router.parts().blockedClients();
    }

    public static TimeBudgets timeBudgets(Router router) {
        return router.parts().longReads().budgets();
    }

    public static SubscriberReports subscriberReports(Router router) {
        return router.parts().pubSub().reports();
    }

    /** Runs the periodic work for other nodes, and nothing else of the router's tick. */
    public static void tickOtherNodes(Router router) {
        router.nodeRequests().tick();
    }

    /** The proposal buffer of an event loop for the router's first group. */
    public static ProposalBuffer proposalBuffer(Router router, LoopContext loopContext) {
        return loopContext.groups().proposalBuffers().of(route(router));
    }

    public static LoopContext loopContextOf(RouterSession session) {
        return session.loopContext();
    }

    public static BatchClient senderOf(RouterSession session) {
        return session.writes();
    }

    /** The route that the session's commands currently take. */
    public static GroupRoute routeOf(RouterSession session) {
        return session.route();
    }
}
