// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.route.RouteTable;
import io.meridian.router.route.RoutedLayout;
import io.meridian.router.route.Routing;
import io.meridian.router.token.SessionToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far this node has passed a database's changes to its event loops, at one moment.
 *
 * @param groups the database's groups whose changes this node receives
 * @param token covers those groups, and whatever else the tokens of the database's sessions name
 * @param stalenessMillis of the stalest group; {@link Long#MAX_VALUE} if unknown, or if a group is missing
 * @param isSettled false if an entry was applied and its changes were not passed on yet, so that the staleness refers
 *     to a later state than the indexes
 */
record DatabasePosition(
        Layout layout, List<InGroup> groups, SessionToken token, long stalenessMillis, boolean isSettled) {
    /** @param node this node, or the upstream whose replica it follows */
    record InGroup(SessionToken.Seen delivered, String node, Source source) {}

    /** Where a group's changes come from, and which keys it has there. Changes may be missed when this differs. */
    record Source(GroupView view, Optional<Layout> keys, Optional<Layout> nextKeys) {}

    static DatabasePosition of(int database, String self, Routing routing, RouteTable routeTable) {
        RoutedLayout layout = routing.newest();
        List<InGroup> groups = new ArrayList<>();
        long stalenessMillis = 0;
        boolean isSettled = true;
        for (GroupRoute route : layout.routes()) {
            GroupView view = route.view();
            // Read first, so that an index from before a failover never gets the new epoch.
            long epoch = route.epoch();
            // In this order, each figure is at least as new as the one before it.
            long ageMillis = view.stalenessMillis();
            long applied = view.appliedIndex();
            long delivered = view instanceof Replica own ? own.deliveredIndex() : applied;
            Optional<KeyOwnership> owned = Optional.ofNullable(view.ownerships().get(database));
            // After a failover the old replica's indexes do not count as applied.
            if (!view.isLive() || !route.hasApplied(delivered) || !layout.isKnownLocally(route)) {
                stalenessMillis = Long.MAX_VALUE;
                continue;
            }
            groups.add(new InGroup(
                    new SessionToken.Seen(route.name(), view.incarnation(), delivered, epoch),
                    view instanceof RemoteReplica remote ? remote.status().upstream() : self,
                    new Source(view, owned.map(KeyOwnership::layout), owned.map(KeyOwnership::next))));
            stalenessMillis = Math.max(stalenessMillis, ageMillis);
            isSettled &= delivered >= applied;
        }
        List<SessionToken.Seen> seen = formerGroups(layout.layout(), routing, routeTable);
        groups.forEach(one -> seen.add(one.delivered()));
        seen.removeIf(one -> one.index() == 0);
        return new DatabasePosition(
                layout.layout(),
                groups,
                routing.withRemovedFailover(new SessionToken(seen)),
                stalenessMillis,
                isSettled);
    }

    /** A session may have seen a former group beyond its fence, although nothing there concerns the database. */
    private static List<SessionToken.Seen> formerGroups(Layout layout, Routing routing, RouteTable routeTable) {
        List<SessionToken.Seen> former = new ArrayList<>();
        for (Layout.Fence fence : routing.fencesOf(layout)) {
            if (!layout.groups().contains(fence.group())) {
                Optional<GroupRoute> known = routeTable
                        .find(fence.group())
                        .filter(route -> route.view().incarnation() == fence.incarnation());
                long epoch = known.map(GroupRoute::epoch).orElse(fence.epoch());
                long applied = known.map(route -> route.view().appliedIndex()).orElse(0L);
                former.add(new SessionToken.Seen(
                        fence.group(), fence.incarnation(), Math.max(applied, fence.index()), epoch));
            }
        }
        return former;
    }

    Optional<InGroup> in(String group) {
        return groups.stream()
                .filter(one -> one.delivered().group().equals(group))
                .findFirst();
    }

    /** The delivered index of a group; 0 if it is missing. */
    long indexOf(String group) {
        return in(group).map(one -> one.delivered().index()).orElse(0L);
    }

    /** Whether the changes since an earlier position came from the same replicas, for the same keys. */
    boolean continues(DatabasePosition earlier) {
        return layout.equals(earlier.layout)
                && groups.stream()
                        .allMatch(now -> earlier.in(now.delivered().group())
                                .map(before -> before.source().equals(now.source()))
                                .orElse(true));
    }
}
