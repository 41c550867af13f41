// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.router.common.NodeContext;
import io.meridian.router.feed.FeedSender;
import io.meridian.router.feed.RemoteReplicas;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.pubsub.MessageGate;
import io.meridian.router.pubsub.NotificationInterest;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.route.RouteTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link RouteTable} in step with the topology, and attaches each route to a replica or an upstream. Safe for
 * any thread.
 */
final class RouteUpdater {
    /** A new local replica takes over from the upstream once its staleness is at most this. */
    private static final long CAUGHT_UP_MILLIS = 1_000;

    private final NodeContext context;
    private final RouteTable routeTable;
    private final Layouts layouts;
    private final Peers peers;
    private final BlockedClients blockedClients;
    private final RemoteReplicas remotes;
    private final FeedSender feedSender;
    private final NotificationInterest interest;
    private final NodeId self;
    private final Map<String, Replica> replicas;
    private final Collection<LoopContext> loopContexts;
    private final MessageGate gate;
    // These two are guarded by the monitor.
    private int ordinals;
    private boolean isClosed;

    /**
     * @param replicas this node's replicas by group name; the map changes
     * @param loopContexts a live view of all event loop contexts
     */
    RouteUpdater(
            NodeParts node,
            Map<String, Replica> replicas,
            Collection<LoopContext> loopContexts,
            FeedSender feedSender) {
        this.context = node.context();
        this.routeTable = node.routeTable();
        this.layouts = node.layouts();
        this.peers = node.peers();
        this.blockedClients = node.blockedClients();
        this.remotes = node.remotes();
        this.feedSender = feedSender;
        this.self = new NodeId(context.self());
        this.replicas = replicas;
        this.loopContexts = loopContexts;
        this.interest = new NotificationInterest(
                node.tracking().interests(), node.sessions().rules().events(), node.sessions()::keyMissed);
        this.gate = new MessageGate(
                name -> routeTable.find(name).map(GroupRoute::view),
                fence -> context.topology().surviving(fence),
                effects -> loopContexts.forEach(
                        loopContext -> loopContext.listeners().enqueue(effects)),
                database -> loopContexts.forEach(
                        loopContext -> loopContext.listeners().missedMessages(database)),
                context.requestTimeoutMillis());
    }

    /** Polls for new replicas that have caught up and for replicas that are gone; call about once a second. */
    void tick() {
        blockedClients.retainOnly(replicas.values());
        if (routeTable.all().stream().anyMatch(route -> route.isRemote() && route.isOn(self))) {
            update();
        }
    }

    /**
     * Gives each group a route. It uses the local replica, or an upstream if the node has no replica or the new one has
     * not caught up.
     */
    synchronized void update() {
        if (isClosed) {
            return;
        }
        Topology topology = context.topology();
        List<GroupRoute> next = new ArrayList<>();
        for (Group group : topology.groups()) {
            Optional<GroupRoute> known = routeTable.find(group.id().toString()).filter(route -> route.isOf(group));
            Replica own = localReplicaOf(group);
            if (!group.isOn(self)) {
                GroupRoute route = known.orElseGet(() -> newRoute(group, remotes.create(group.id())));
                Replica before = route.localReplica();
                if (before != null) {
                    replace(route, remotes.create(group.id(), before));
                }
                next.add(route);
            } else if (known.filter(GroupRoute::isRemote).isPresent()) {
                if (own != null && hasCaughtUp(own, known.get())) {
                    replace(known.get(), own);
                }
                next.add(known.get());
            } else if (own != null) {
                next.add(known.filter(route -> route.view().equals(own)).orElseGet(() -> newRoute(group, own)));
            }
        }
        List<GroupRoute> gone =
                routeTable.all().stream().filter(route -> !next.contains(route)).toList();
        gone.forEach(route -> detach(route.view()));
        routeTable.replace(next);
        layouts.adopt(topology);
        for (GroupRoute route : gone) {
            // While the group exists, a second buffer for this route would reuse the first one's sequence numbers.
            if (topology.findGroup(route.id()).filter(route::isOf).isEmpty()) {
                loopContexts.forEach(loopContext -> loopContext.run(
                        () -> loopContext.groups().proposalBuffers().remove(route)));
            }
        }
    }

    /** The local replica, unless it belongs to an earlier group of the same name, which the store is about to drop. */
    private @Nullable Replica localReplicaOf(Group group) {
        String name = group.id().toString();
        Replica own = replicas.get(name);
        boolean isEarlier = routeTable
                .find(name)
                .filter(route -> !route.isOf(group) && route.view().equals(own))
                .isPresent();
        return isEarlier ? null : own;
    }

    private GroupRoute newRoute(Group group, GroupView view) {
        GroupRoute route = new GroupRoute(ordinals++, group, view, self.name());
        attach(route, view);
        return route;
    }

    private void attach(GroupRoute route, GroupView view) {
        view.onEffects(
                effects -> {
                    if (view.equals(route.view())) {
                        gate.accept(route.name(), effects, view.ownerships());
                        feedSender.forward(view, effects);
                    }
                },
                () -> {
                    if (view.equals(route.view())) {
                        reportGap(route);
                    }
                    feedSender.missed(view);
                },
                interest);
        view.onLeaderChange(() -> {
            route.leaderChanged();
            view.leader().ifPresent(peers::becameLeader);
            feedSender.changed(view);
            for (LoopContext loopContext : loopContexts) {
                loopContext.run(() -> loopContext.leaderChanged(route));
            }
        });
        if (view instanceof RemoteReplica remote) {
            remote.tick();
        }
    }

    private void reportGap(GroupRoute route) {
        loopContexts.forEach(loopContext -> loopContext.listeners().missed(route));
    }

    /**
     * Switches a route to another replica. Sessions keep their minimum indexes, and subscribers are notified of a gap.
     */
    private void replace(GroupRoute route, GroupView next) {
        GroupView before = route.view();
        route.view(next);
        attach(route, next);
        detach(before);
        reportGap(route);
        layouts.replicaChanged(route);
    }

    private void detach(GroupView view) {
        feedSender.missed(view);
        if (view instanceof RemoteReplica remote) {
            remote.close();
        }
    }

    /** The replica must not be behind the upstream's last view, or deleted users would reappear. */
    private static boolean hasCaughtUp(Replica own, GroupRoute route) {
        return own.isLive()
                && own.stalenessMillis() <= CAUGHT_UP_MILLIS
                && own.appliedIndex() >= route.view().appliedIndex();
    }

    /** Closes the replica feeds in both directions, and freezes the routes. */
    synchronized void close() {
        isClosed = true;
        routeTable.all().forEach(route -> detach(route.view()));
    }
}
