// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.feed;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.FeedRequest;
import io.meridian.router.common.NodeContext;
import io.meridian.router.pubsub.NotificationFilter;
import io.meridian.router.pubsub.PubSubRegistry;
import io.meridian.router.route.FeedFilter;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.route.RouteTable;
import io.meridian.router.route.UpstreamLink;
import io.meridian.router.tracking.ChangeInterests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates and maintains the views of groups without a local replica, and their shared feed filter. Safe for any thread.
 */
public final class RemoteReplicas {
    private final NodeContext context;
    private final RouteTable routeTable;
    private final Peers peers;
    private final Layouts layouts;
    private final PubSubRegistry registry;
    private final ChangeInterests interests;
    private final NotificationFilter events;
    private final long processId;
    private final FeedFilter feedFilter = new FeedFilter();

    /**
     * @param processId distinguishes this process from the node's earlier ones; the same value as in the usage
     *     reports
     */
    public RemoteReplicas(
            NodeContext context,
            RouteTable routeTable,
            Peers peers,
            Layouts layouts,
            PubSubRegistry registry,
            ChangeInterests interests,
            NotificationFilter events,
            long processId) {
        this.context = context;
        this.routeTable = routeTable;
        this.peers = peers;
        this.layouts = layouts;
        this.registry = registry;
        this.interests = interests;
        this.events = events;
        this.processId = processId;
    }

    /** Creates the view of a group. Its first {@link RemoteReplica#tick} connects it. */
    public RemoteReplica create(GroupId group) {
        return create(group, FeatureLevels.BASE, 0);
    }

    /** Creates the view that replaces a former local replica. */
    public RemoteReplica create(GroupId group, Replica before) {
        boolean isOfThisEpoch = before.epoch() == GroupRoute.epochOf(group, context.topology());
        return create(group, before.featureLevel(), isOfThisEpoch ? before.appliedIndex() : 0);
    }

    private RemoteReplica create(GroupId group, int level, long index) {
        renewFilter();
        Supplier<FeedRequest> requestTemplate = () -> FeedRequest.newBuilder()
                .setGroup(group.toString())
                .setEpoch(GroupRoute.epochOf(group, context.topology()))
                .setNode(context.self())
                .setStart(processId)
                .build();
        return new RemoteReplica(
                requestTemplate, level, index, feedFilter, peers, () -> candidates(group), context::nanos);
    }

    /** The possible upstreams: this region's, then the home region's. Each node starts with a different one. */
    private List<UpstreamLink.Candidate> candidates(GroupId id) {
        Topology now = context.topology();
        List<NodeId> all = now.nodes().stream().map(NodeAddress::id).toList();
        int position = all.indexOf(new NodeId(context.self()));
        List<UpstreamLink.Candidate> near = new ArrayList<>();
        List<UpstreamLink.Candidate> far = new ArrayList<>();
        now.findGroup(id).stream()
                .flatMap(group -> group.nodes().stream())
                .filter(node -> !node.name().equals(context.self()))
                .sorted(Comparator.naturalOrder())
                .forEach(node -> {
                    boolean isNear = now.node(node).region().name().equals(context.region());
                    (isNear ? near : far).add(new UpstreamLink.Candidate(node.name(), isNear));
                });
        Collections.rotate(near, position);
        Collections.rotate(far, position);
        // A learner in a third region would add its own lag to the round trip.
        Optional<RegionId> home = now.findGroup(id).map(Group::home);
        far.sort(Comparator.comparing(
                candidate -> !now.regionOf(candidate.node()).equals(home)));
        return Stream.concat(near.stream(), far.stream()).toList();
    }

    private static Stream<RemoteReplica> remotesOf(List<GroupRoute> routes) {
        return routes.stream().flatMap(route -> route.remote().stream());
    }

    /** Call about once a second. */
    public void tick() {
        List<RemoteReplica> all = remotesOf(routeTable.all()).toList();
        if (!all.isEmpty()) {
            renewFilter();
        }
        Set<Integer> watched =
                all.stream().flatMap(remote -> remote.watched().stream()).collect(Collectors.toSet());
        feedFilter.tick(registry::hasSubscribers, database -> wantsChanges(database) || watched.contains(database));
        all.forEach(RemoteReplica::tick);
    }

    private void renewFilter() {
        for (int database : layouts.active()) {
            var _ = addToFilter(database);
        }
    }

    private long addToFilter(int database) {
        return feedFilter.add(database, registry.hasSubscribers(database), wantsChanges(database));
    }

    private boolean wantsChanges(int database) {
        return interests.isAnyLocal(database) || (events.isExplicit(database) && registry.hasSubscribers(database));
    }

    /** Whether this node will receive every later change of a database's keys in the group. */
    public boolean covers(GroupRoute route, int database) {
        GroupView view = route.view();
        return view instanceof RemoteReplica remote
                ? remote.hasConfirmed(feedFilter.add(database, false, true))
                : view.isLive();
    }

    /**
     * Completes, on any thread, once the upstreams of a database's groups have confirmed the current feed filter. It
     * also completes if an upstream is lost, in which case the clients are notified of a gap.
     */
    public CompletableFuture<Void> whenConfirmed(int database, List<GroupRoute> routes) {
        if (routeTable.all().stream().noneMatch(GroupRoute::isRemote)) {
            return CompletableFuture.completedFuture(null);
        }
        long version = addToFilter(database);
        remotesOf(routeTable.all()).forEach(remote -> remote.sendFilter(version));
        return CompletableFuture.allOf(remotesOf(routes)
                .map(remote -> {
                    CompletableFuture<Void> confirmed = new CompletableFuture<>();
                    remote.whenConfirmed(version, () -> confirmed.complete(null));
                    return confirmed;
                })
                .toArray(CompletableFuture<?>[]::new));
    }
}
