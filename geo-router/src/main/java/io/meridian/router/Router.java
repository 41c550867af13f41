// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Host;
import io.meridian.engine.command.Session;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.router.acl.AclLog;
import io.meridian.router.acl.Credentials;
import io.meridian.router.acl.LostNonces;
import io.meridian.router.acl.NonceSweeps;
import io.meridian.router.acl.UsersFromLeader;
import io.meridian.router.budget.ClientBuffers;
import io.meridian.router.common.Environment;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.PartitionReader;
import io.meridian.router.common.RequestBudget;
import io.meridian.router.diagnostics.DatabaseInspector;
import io.meridian.router.diagnostics.NodeInspector;
import io.meridian.router.edge.CacheLinks;
import io.meridian.router.edge.EdgeContext;
import io.meridian.router.edge.registry.Edges;
import io.meridian.router.feed.FeedSender;
import io.meridian.router.feed.RemoteReplicas;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.local.BlockingBudget;
import io.meridian.router.local.LongReads;
import io.meridian.router.peer.CutOffDetector;
import io.meridian.router.peer.RemoteClients;
import io.meridian.router.pubsub.PubSub;
import io.meridian.router.pubsub.PubSubRegistry;
import io.meridian.router.pubsub.SubscriberQuery;
import io.meridian.router.pubsub.SubscriberReports;
import io.meridian.router.quota.DatabaseQuota;
import io.meridian.router.quota.Metering;
import io.meridian.router.quota.Quotas;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.route.RouteTable;
import io.meridian.router.script.ScriptCache;
import io.meridian.router.stats.Counters;
import io.meridian.router.stats.Incident;
import io.meridian.router.stats.Monitors;
import io.meridian.router.stats.NodeTraffic;
import io.meridian.router.stats.Traffic;
import io.meridian.router.stats.TrafficSample;
import io.meridian.router.token.SessionTokens;
import io.meridian.router.tracking.ChangeInterests;
import io.meridian.router.tracking.TrackingContext;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Wires together everything that a node's sessions share, and is the entry point for frontends and the server. One per
 * node; safe for any thread.
 */
public final class Router {
    private final NodeContext context;
    private final Credentials credentials;
    private final RouteTable routeTable = new RouteTable();
    private final ConcurrentMap<ScheduledExecutorService, LoopContext> loopContexts = new ConcurrentHashMap<>();
    private final Sessions sessions;
    private final Layouts layouts;
    private final RemoteReplicas remotes;
    private final FeedSender feedSender;
    private final NodeParts parts;
    private final RouteUpdater routeUpdater;
    private final List<GroupRoute> remoteAtStart;
    private final NodeBudget budget;
    private final RequestBudget requestBudget;
    private final UsersFromLeader usersFromLeader;
    private final NonceSweeps nonceSweeps;
    private final LostNonces lostNonces;
    private final Metering metering;
    private final NodeTraffic traffic = new NodeTraffic();
    private final NodeRequests nodeRequests;
    private final DatabaseInspector diagnostics;
    private final CutOffDetector cutOffDetector;

    /**
     * The request settings of this node.
     *
     * @param self this node's name
     * @param requestTimeoutMillis how long a request is held while its group has no leader
     * @param localWaitMillis how long a session read waits for the local replica before it goes to the leader
     * @param keyBytesMax the maximum length of keys and channels
     * @param queueBytesMax the size limit of a transaction's queued commands and watched keys
     * @param budget the heap for requests and for the state of clients
     */
    public record Settings(
            String self,
            long requestTimeoutMillis,
            long localWaitMillis,
            int keyBytesMax,
            int queueBytesMax,
            NodeBudget budget) {
        NodeContext.Limits limits() {
            return new NodeContext.Limits(requestTimeoutMillis, localWaitMillis, keyBytesMax, queueBytesMax);
        }
    }

    /** @param replicas this node's replicas by group name; the map may change, see {@link #followReplicas} */
    public Router(
            Settings settings,
            Topology topology,
            Map<String, Replica> replicas,
            Credentials credentials,
            Peers peers,
            Host host,
            Counters counters,
            SessionTokens tokens,
            BlockedClients blockedClients,
            LongReads longReads,
            Environment environment) {
        Catalog catalog = credentials.catalog();
        this.context =
                new NodeContext(settings.self(), settings.limits(), settings.budget(), topology, host, environment);
        this.credentials = credentials;
        this.sessions = new Sessions(loopContexts.values(), credentials, environment);
        this.layouts = new Layouts(context, routeTable, catalog);
        this.budget = settings.budget();
        this.requestBudget = new RequestBudget(budget);

        long processId = context.nextOrigin();
        long reporterId = context.nextOrigin();
        ChangeInterests interests = new ChangeInterests(budget);
        PubSubRegistry registry = new PubSubRegistry(budget, interests);
        SubscriberReports reports =
                new SubscriberReports(context, catalog, routeTable, layouts, peers, registry, reporterId);
        Quotas quotas = new Quotas(context, catalog, longReads.budgets());
        RemoteClients remoteClients = new RemoteClients(peers::call, context::otherNodes, environment, budget);
        this.remotes = new RemoteReplicas(
                context,
                routeTable,
                peers,
                layouts,
                registry,
                interests,
                sessions.rules().events(),
                processId);
        this.feedSender = new FeedSender(context, routeTable, catalog, interests);
        credentials.users().stalenessLimit().attach(this::metadataStalenessMillis);
        this.nonceSweeps = new NonceSweeps(context, catalog, layouts, routeTable, peers);
        this.lostNonces = new LostNonces(context, layouts);
        this.usersFromLeader = new UsersFromLeader(context, credentials.users(), layouts, peers);
        this.metering = new Metering(context, catalog, layouts, peers, quotas, traffic, processId);
        Monitors monitors = new Monitors(context);
        NodeInspector local = new NodeInspector(context, counters.slowLog(), monitors, sessions::of);
        this.diagnostics = new DatabaseInspector(context, local, peers::call);
        this.cutOffDetector =
                new CutOffDetector(context.self(), routeTable::views, context::otherNodesOfRegion, environment);
        cutOffDetector.disconnectWith(sessions::disconnectAll);
        this.nodeRequests = new NodeRequests(
                context,
                routeTable,
                layouts,
                sessions,
                credentials.users(),
                local,
                peers::call,
                cutOffDetector,
                reports,
                reporterId);
        this.parts = new NodeParts(
                context,
                routeTable,
                layouts,
                peers,
                longReads,
                blockedClients,
                new BlockingBudget(BlockingBudget.partOf(budget)),
                new ClientBuffers(budget, () -> counters.count(Incident.INPUT_LIMIT_DISCONNECTION)),
                credentials,
                new AclLog(),
                tokens,
                quotas,
                traffic,
                counters,
                monitors,
                new EdgeContext(
                        new Edges(environment.clock()::nanos, counters.audit()),
                        new CacheLinks(),
                        credentials,
                        tokens,
                        routeTable,
                        remotes),
                new TrackingContext(interests, remotes::covers, sessions::invalidate, remoteClients),
                new PubSub(registry, reports, new SubscriberQuery(context, layouts, peers, longReads)),
                new ScriptCache(context, peers),
                remotes,
                sessions);
        this.routeUpdater = new RouteUpdater(parts, replicas, loopContexts.values(), feedSender);
        sessions.ids().members(context.self(), context.otherNodes());
        new ActiveDatabases(parts, metering, usersFromLeader).start();
        followReplicas();
        this.remoteAtStart =
                routeTable.all().stream().filter(GroupRoute::isRemote).toList();
    }

    /** The heap that the node's requests and clients share. */
    public NodeBudget budget() {
        return budget;
    }

    /** The node's clock. */
    public NodeClock clock() {
        return context.environment().clock();
    }

    private long metadataStalenessMillis() {
        return routeTable
                .find(context.topology().metadataGroup().id().toString())
                .map(route -> route.view().stalenessMillis())
                .orElse(Long.MAX_VALUE);
    }

    /** See {@link RouteUpdater#update}. */
    public void followReplicas() {
        routeUpdater.update();
    }

    /** Closes all incoming and outgoing replica feeds when the node stops. */
    public void closeFeeds() {
        routeUpdater.close();
    }

    /**
     * Why this node is not ready: it started without a replica of some group, and has not found an upstream for it yet.
     * An upstream that is lost later does not count, nor does a new group, because one group would then take all nodes
     * out of service together.
     *
     * @param isOnlyHome whether to consider only the groups whose home is this region
     */
    public Optional<String> missingUpstream(boolean isOnlyHome) {
        return routeTable.all().stream()
                .filter(route -> remoteAtStart.contains(route)
                        && (!isOnlyHome || route.homeRegion().equals(context.region())))
                .flatMap(
                        route -> route
                                .remote()
                                .filter(remote -> !remote.hasHadUpstream())
                                .flatMap(RemoteReplica::degradation)
                                .stream())
                .findFirst();
    }

    /** Why this node cannot acknowledge writes that the leader has applied; see {@link GroupRoute#lacksQuorum()}. */
    public Optional<String> missingQuorum() {
        return routeTable.all().stream()
                .filter(GroupRoute::lacksQuorum)
                .findFirst()
                .map(route -> "cannot acknowledge writes: it reaches too few replicas of group " + route.name()
                        + " in region " + context.region()
                        + " that apply them. Start the region's other nodes, or remove those that are lost");
    }

    /** What this node knows of each group, from its own {@link Replica} or from an upstream. */
    public List<GroupView> views() {
        return routeTable.views();
    }

    /** Whether this node serves a group from its own replica, rather than through an upstream. */
    public boolean hasReplica(String group) {
        return routeTable.find(group).filter(route -> !route.isRemote()).isPresent();
    }

    /** A group's leader according to the local replica or the upstream. */
    public Optional<String> leaderOf(String group) {
        return routeTable.find(group).flatMap(route -> route.view().leader());
    }

    public CutOffDetector cutOffDetector() {
        return cutOffDetector;
    }

    public FeedSender feedSender() {
        return feedSender;
    }

    /**
     * Runs the periodic work: routes, feeds, layouts, users, idle connections and usage reports. Call about once a
     * second.
     */
    public void tick() {
        routeUpdater.tick();
        remotes.tick();
        layouts.tick();
        routeTable.all().forEach(GroupRoute::sampleAppliedIndex);
        usersFromLeader.fetch();
        nonceSweeps.tick();
        sessions.tick();
        metering.tick();
        parts.quotas().timeBudgets().tick();
        nodeRequests.tick();
        requestBudget.tick();
    }

    public ClientBuffers clientBuffers() {
        return parts.clientBuffers();
    }

    public NonceSweeps nonceSweeps() {
        return nonceSweeps;
    }

    public LostNonces lostNonces() {
        return lostNonces;
    }

    public NodeRequests nodeRequests() {
        return nodeRequests;
    }

    public DatabaseInspector diagnostics() {
        return diagnostics;
    }

    public Edges edges() {
        return parts.edge().edges();
    }

    public CacheLinks cacheLinks() {
        return parts.edge().links();
    }

    public Metering metering() {
        return metering;
    }

    public NodeTraffic nodeTraffic() {
        return traffic;
    }

    /** Sends a final usage report when the node stops. */
    public void reportUsage() {
        metering.reportAll();
    }

    /** The heap budget for large requests, shared by all frontends. */
    public RequestBudget requestBudget() {
        return requestBudget;
    }

    /** The context of an event loop, created on first use. Its sessions are confined to that loop's single thread. */
    public LoopContext loopContext(ScheduledExecutorService loop) {
        return loopContexts.computeIfAbsent(loop, known -> new LoopContext(parts, known));
    }

    public LongReads longReads() {
        return parts.longReads();
    }

    public CommandTable commands() {
        return context.commands();
    }

    public Host host() {
        return context.host();
    }

    /** The databases that this node serves. */
    public Catalog catalog() {
        return credentials.catalog();
    }

    public Credentials credentials() {
        return credentials;
    }

    /** The clients that are connected to this node. */
    public Sessions sessions() {
        return sessions;
    }

    public String self() {
        return context.self();
    }

    public String region() {
        return context.region();
    }

    /**
     * Switches to another version of the topology. The caller must then call {@link #followReplicas}, before the store
     * drops replicas and again after it has started new ones.
     */
    public void topology(Topology now) {
        Topology before = context.topology();
        context.topology(now);
        sessions.ids().members(context.self(), context.otherNodes());
        for (GroupRoute route : routeTable.all()) {
            now.findGroup(route.id()).filter(route::isOf).ifPresent(route::group);
            if (hasOtherEpoch(route.id(), before, now)) {
                route.remote().ifPresent(RemoteReplica::reset);
            }
        }
        // The other databases have neither clients nor a layout to forget.
        layouts.afterSwitch().forEach((database, layout) -> {
            if (layout.groups().stream().map(GroupId::parse).anyMatch(group -> hasOtherEpoch(group, before, now))
                    || now.isMissedMove(database, layout)) {
                // Acknowledged writes and cached values may be lost, and their indexes will be reused for other
                // entries.
                layouts.forget(database);
                sessions.disconnect(database);
            } else if (layout.fences().stream()
                    .anyMatch(fence -> now.surviving(fence).index()
                            < before.surviving(fence).index())) {
                // An earlier group of the database has lost its fence, which the sessions still have in their tokens.
                sessions.disconnect(database);
            }
        });
    }

    /** An epoch can also decrease, if its failover is abandoned. Removing a group does not count as a change. */
    private static boolean hasOtherEpoch(GroupId group, Topology before, Topology now) {
        return now.findGroup(group).isPresent() && GroupRoute.epochOf(group, now) != GroupRoute.epochOf(group, before);
    }

    /** The traffic and command counts of all clients of this node. */
    public Traffic.Sum traffic() {
        return traffic.total();
    }

    /** The traffic and command counts of one database's clients. */
    public Traffic.Sum traffic(int database) {
        return traffic.of(database);
    }

    /** A database's quota and its current use, which makes it active; throws if it is not in the catalog. */
    public DatabaseQuota quota(int database) {
        var _ = layouts.activate(catalog().find(database).orElseThrow());
        return parts.quotas().of(database);
    }

    public Quotas quotas() {
        return parts.quotas();
    }

    /** Lets Redis clients read the partitions of topics as streams. */
    public void servePartitions(PartitionReader reader) {
        context.partitionReader(reader);
    }

    public Counters counters() {
        return parts.counters();
    }

    public Layouts layouts() {
        return layouts;
    }

    /** Creates a proposer for the node's own commands, to be used by one thread. */
    public InternalProposer newProposer() {
        return new InternalProposer(context, routeTable, parts.peers());
    }

    /** How long a request is held while it cannot be answered; at least 1. */
    public long requestTimeoutMillis() {
        return context.requestTimeoutMillis();
    }

    /** A number that no other node and no restart draws again. */
    public long uniqueId() {
        return context.environment().uniqueId();
    }

    /** Samples this node's commands for the given time, blocking meanwhile. */
    public TrafficSample.Result sampleTraffic(Duration time) throws InterruptedException {
        return TrafficSample.take(parts.monitors(), context.environment(), time);
    }

    /** The statistics of a client's own database; {@link SubscriptionStats#NONE} before it has authenticated. */
    public SubscriptionStats subscriptionStats(Session caller) {
        return SubscriptionStats.of(
                parts.pubSub().registry(), parts.tracking().interests().keys(), caller);
    }

    NodeParts parts() {
        return parts;
    }
}
