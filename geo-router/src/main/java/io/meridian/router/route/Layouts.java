// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.CommandException;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.router.common.NodeContext;
import io.meridian.router.common.RouterErrors;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which groups hold each database's keys. The {@linkplain Layout#supersedes newest} layout wins, whether it comes from
 * the topology, from a mover or from a local replica. Safe for any thread.
 *
 * <p>Only <em>active</em> databases have state here, and in the rest of the router. A database becomes active when a
 * client or a move needs it, and is released after a minute without either.
 */
public final class Layouts {
    private static final Logger LOG = LoggerFactory.getLogger(Layouts.class);

    /** After how many idle ticks a database is released. */
    public static final int IDLE_TICKS_MAX = 60;

    /**
     * How long a node that has followed a missed move holds the database's commands. The move usually stands within
     * that time if its source has accepted no write, and this node's clients would be the first to send one.
     */
    private static final long MISSED_MOVE_HOLD_MILLIS = 10_000;

    private static final int RELEASED = -1;

    private final NodeContext context;
    private final RouteTable routeTable;
    private final Catalog catalog;
    private volatile @Nullable Listener listener;
    // Modified under the monitor.
    private final Map<Integer, DatabaseLayout> active = new ConcurrentHashMap<>();
    // The key ownership that the last tick adopted from each route. Guarded by the monitor.
    private Map<GroupRoute, Map<Integer, KeyOwnership>> adopted = Map.of();
    // The routes that may have had no state when their ownership was last read. Modified under the monitor.
    private volatile List<GroupRoute> unreadRoutes = List.of();

    /** The layout state of one active database. */
    public static final class DatabaseLayout {
        private final Database database;
        private final AtomicInteger idleTicks = new AtomicInteger();
        private volatile @Nullable RoutedLayout now;
        // These two are guarded by the outer monitor. The newest layout may name a group that has no route here yet.
        private Layout newest;
        private long holdDeadlineNanos;

        private DatabaseLayout(Database database, Layout first) {
            this.database = database;
            this.newest = first;
        }

        /** The current layout. Every change creates a new object. Throws until all its groups have had a route. */
        public RoutedLayout now() {
            RoutedLayout known = now;
            if (known == null) {
                throw new CommandException(RouterErrors.LOOKUP_PENDING);
            }
            return known;
        }

        /** Postpones the release; returns false if it is too late for that. */
        private boolean markUsed() {
            return idleTicks.getAndUpdate(ticks -> ticks == RELEASED ? RELEASED : 0) != RELEASED;
        }

        private boolean isHeld() {
            RoutedLayout known = now;
            return known != null && known.isHeld();
        }
    }

    /** The sessions and users that depend on the layouts. They are notified of changes under the layouts' monitor. */
    public interface Listener {
        /**
         * The database's users are now to be read from this view of its main group.
         *
         * @param hasMoved whether the database started out in another group
         */
        void mainGroupChanged(Database database, GroupRoute main, boolean hasMoved);

        /** The main group is the same, but this node now uses another replica of it. */
        void mainReplicaChanged(Database database, GroupView main, boolean hasMoved);

        /** The database's sessions must look up their routes again, and resume held commands. */
        void routesChanged(int database);

        /** Whether the database must stay active, as it must while it has clients. */
        boolean isInUse(int database);

        /** The database is no longer active. It cannot become active again before this returns. */
        void released(int database);

        /** See {@link Layouts#awaitDrained}; called without the monitor. */
        void awaitDrained(int database, long millis) throws InterruptedException;
    }

    public Layouts(NodeContext context, RouteTable routeTable, Catalog catalog) {
        this.context = context;
        this.routeTable = routeTable;
        this.catalog = catalog;
    }

    /** Sets the listener, before any database becomes active. */
    public synchronized void listen(Listener only) {
        listener = only;
    }

    private Listener listener() {
        return Objects.requireNonNull(listener);
    }

    /** Makes a database active, or keeps it so for another minute. It need not be in the catalog any more. */
    public DatabaseLayout activate(Database database) {
        // After a restore only the replicas know of moves, so read one that has loaded since the last tick.
        for (GroupRoute route : unreadRoutes) {
            if (route.view().hasState()) {
                adoptOwnerships();
                break;
            }
        }
        DatabaseLayout state = active.get(database.id());
        return state != null && state.markUsed() && state.now != null ? state : add(database);
    }

    private synchronized DatabaseLayout add(Database database) {
        // Any of them may load just after the layout is derived below.
        unreadRoutes = List.copyOf(routeTable.all());
        // A restore under another region name changes a database's first group, which never had a route here.
        active.computeIfPresent(
                database.id(),
                (_, old) -> old.now == null && !old.database.firstLayout().equals(database.firstLayout()) ? null : old);
        DatabaseLayout state =
                active.computeIfAbsent(database.id(), _ -> new DatabaseLayout(database, derive(database)));
        adopt(state, state.newest);
        return state;
    }

    /** The ids of the active databases, as a live view. */
    public Set<Integer> active() {
        return Collections.unmodifiableSet(active.keySet());
    }

    /** The routes of an active database; empty if it is not active, or if its groups have had no routes yet. */
    public Optional<RoutedLayout> find(int database) {
        return Optional.ofNullable(active.get(database)).map(state -> state.now);
    }

    /** The layout that this node uses or would use; throws for a database that is not in the catalog. */
    public Layout now(int database) {
        return find(database)
                .map(RoutedLayout::layout)
                .or(() -> catalog.find(database).map(this::derive))
                .orElseThrow(() -> new CommandException(RouterErrors.NO_DATABASE));
    }

    /** The layout that this node uses or would use for a database, which need not be in the catalog. */
    public Layout now(Database database) {
        return find(database.id()).map(RoutedLayout::layout).orElseGet(() -> derive(database));
    }

    /**
     * Where a database is, for the control plane: the newest layout in a topology, in the replicas, and in use by this
     * node's clients. After a restore it may name a group that the cluster lacks. The database need not be in the
     * catalog.
     */
    public Layout newestKnown(Database database, Topology topology) {
        return orInUse(database, derive(database, topology, _ -> true));
    }

    /** Like {@link #newestKnown}, but ignores a replica's layout unless all its groups have routes. */
    public Layout newestRouted(Database database, Topology topology) {
        return orInUse(database, derive(database, topology, this::hasRoutes));
    }

    private Layout orInUse(Database database, Layout derived) {
        return find(database.id())
                .map(RoutedLayout::layout)
                .filter(used -> used.supersedes(derived))
                .orElse(derived);
    }

    /** Whether one of a database's groups is the {@linkplain Topology#holdsSource held source} of a move. */
    public boolean hasHeldSource(Database database) {
        return now(database).groups().stream()
                .anyMatch(group -> context.topology().holdsSource(database.id(), group));
    }

    /** The ids of the databases that have taken part in a move. Costs time in proportion to their number. */
    public SortedSet<Integer> movedDatabases(Topology topology) {
        SortedSet<Integer> ids = new TreeSet<>(topology.movedDatabases());
        routeTable.all().forEach(route -> ids.addAll(route.view().ownerships().keySet()));
        return ids;
    }

    private Layout derive(Database database) {
        return derive(database, context.topology(), this::hasRoutes);
    }

    /** The newest layout in a topology and the replicas. After a restore only the replicas know of moves. */
    private Layout derive(Database database, Topology topology, Predicate<Layout> isUsable) {
        Layout newest = topology.layoutOf(database);
        for (GroupRoute route : routeTable.all()) {
            KeyOwnership ownership = route.view().ownerships().get(database.id());
            if (ownership != null
                    && ownership.layout().supersedes(newest)
                    && isInEpoch(route, topology)
                    && !topology.isMissedMove(database.id(), ownership.layout())
                    && isUsable.test(ownership.layout())) {
                newest = ownership.layout();
            }
        }
        return newest;
    }

    private boolean hasRoutes(Layout layout) {
        return routesOf(layout).isPresent();
    }

    /** Whether a route's view cannot show a move that a failover has lost. */
    private static boolean isInEpoch(GroupRoute route, Topology topology) {
        // Compare with the topology, because the route learns of a new epoch slightly later.
        return !(route.view() instanceof Replica own) || own.epoch() == GroupRoute.epochOf(route.id(), topology);
    }

    /** The layouts of the active databases, after any switch in progress, which may be based on an earlier topology. */
    public synchronized Map<Integer, Layout> afterSwitch() {
        Map<Integer, Layout> all = new HashMap<>();
        active.forEach(
                (id, state) -> all.put(id, find(id).map(RoutedLayout::layout).orElse(state.newest)));
        return all;
    }

    /** Adopts the layouts of a topology, and the routes that it has added or replaced. */
    public synchronized void adopt(Topology topology) {
        adopted = Map.of();
        unreadRoutes = List.copyOf(routeTable.all());
        active.values().forEach(state -> adopt(state, topology.layoutOf(state.database)));
    }

    /** Discards what movers reported for a database, because a failover of one of its groups may have lost it. */
    public synchronized void forget(int database) {
        DatabaseLayout state = active.get(database);
        if (state != null) {
            boolean wasMissed = context.topology().isMissedMove(database, state.newest);
            adopted = Map.of();
            state.newest = derive(state.database);
            adopt(state, state.newest);
            if (wasMissed && state.now != null) {
                hold(state, MISSED_MOVE_HOLD_MILLIS);
            }
        }
    }

    /**
     * Adopts the layouts in the local replicas, ends holds that have timed out, and releases idle databases; call about
     * once a second.
     */
    public synchronized void tick() {
        adoptOwnerships();
        for (DatabaseLayout state : active.values()) {
            if (state.isHeld() && context.nanos() - state.holdDeadlineNanos >= 0) {
                LOG.warn("database {}: timed out waiting for the switch to another group", state.database.name());
                endHold(state);
            }
            if (state.idleTicks.incrementAndGet() > IDLE_TICKS_MAX) {
                releaseIfUnused(state);
            }
        }
    }

    // A view returns the same map until the ownership changes.
    @SuppressWarnings("ReferenceEquality")
    private synchronized void adoptOwnerships() {
        List<GroupRoute> withoutState = routeTable.all().stream()
                .filter(route -> !route.view().hasState())
                .toList();
        Map<GroupRoute, Map<Integer, KeyOwnership>> seen = new HashMap<>();
        for (GroupRoute route : routeTable.all()) {
            if (!isInEpoch(route, context.topology())) {
                continue;
            }
            Map<Integer, KeyOwnership> ownerships = route.view().ownerships();
            seen.put(route, ownerships);
            if (ownerships != adopted.get(route)) {
                ownerships.forEach((database, ownership) -> {
                    DatabaseLayout state = active.get(database);
                    if (state != null && !context.topology().isMissedMove(database, ownership.layout())) {
                        adopt(state, ownership.layout());
                    }
                });
            }
        }
        adopted = seen;
        unreadRoutes = withoutState;
    }

    private void releaseIfUnused(DatabaseLayout state) {
        int id = state.database.id();
        int ticks = state.idleTicks.get();
        // A layout that only a mover has reported would be lost.
        boolean isNeeded = listener().isInUse(id)
                || (catalog.find(id).isPresent()
                        && (state.isHeld() || state.newest.supersedes(derive(state.database))));
        if (isNeeded) {
            state.idleTicks.set(0);
        } else if (ticks > IDLE_TICKS_MAX && state.idleTicks.compareAndSet(ticks, RELEASED)) {
            active.remove(id);
            listener().released(id);
        }
    }

    /**
     * Adopts a layout that a mover reports, unless a later one is known or a failover may have lost it.
     *
     * @param holdMillis the longest time for which the database's commands wait for the next layout; 0 releases
     *     them
     */
    public synchronized void switchTo(int database, Layout layout, long holdMillis) {
        DatabaseLayout state = catalog.find(database).map(this::activate).orElse(null);
        if (state == null) {
            // The database is not in this node's catalog, so it has no clients here.
            return;
        }
        Topology topology = context.topology();
        // After a restore, a move starts from a later layout than the one in the topology.
        Layout recorded = topology.move()
                .filter(move -> move.getDatabase() == database)
                .map(move -> Topology.layoutOf(move.getFrom()))
                .orElseGet(() -> topology.layoutOf(state.database));
        boolean isRecorded = layout.generation() == recorded.generation() && layout.hasSamePlacement(recorded);
        if (!isRecorded && (topology.mayHaveLostSwitchTo(layout) || topology.isMissedMove(database, layout))) {
            // The mover does not know of a failover. The replicas or the next mover will report what survived of its
            // switch.
            return;
        }
        adopt(state, layout);
        if (state.now == null || state.now().layout().generation() != layout.generation()) {
            return;
        }
        if (holdMillis > 0) {
            hold(state, holdMillis);
        } else if (state.isHeld()) {
            endHold(state);
        }
    }

    /** Switches a group's databases to the replica that its route now has. */
    public synchronized void replicaChanged(GroupRoute route) {
        for (DatabaseLayout state : active.values()) {
            RoutedLayout before = state.now;
            if (before == null || !before.routes().contains(route)) {
                continue;
            }
            if (before.main() == route) {
                listener()
                        .mainReplicaChanged(
                                state.database, route.view(), before.layout().generation() > 0);
            }
            // Create a new object, which checks again whether the replica knows of the move.
            state.now = before.held(before.isHeld());
            listener().routesChanged(state.database.id());
        }
    }

    /** Waits until no command of a database is in flight to a group, or until the timeout. */
    public void awaitDrained(int database, long millis) throws InterruptedException {
        listener().awaitDrained(database, millis);
    }

    private void hold(DatabaseLayout state, long millis) {
        state.holdDeadlineNanos = context.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        state.now = state.now().held(true);
    }

    private void endHold(DatabaseLayout state) {
        state.now = state.now().held(false);
        // While the group rejected the keys, it did not report their expiry to anyone.
        listener().routesChanged(state.database.id());
    }

    /** The route to each group of a layout; empty if one is missing. */
    private Optional<List<GroupRoute>> routesOf(Layout layout) {
        List<String> groups = layout.groups();
        List<GroupRoute> routes = groups.stream()
                .flatMap(group -> routeTable.find(group).stream())
                .toList();
        return routes.size() == groups.size() ? Optional.of(routes) : Optional.empty();
    }

    private void adopt(DatabaseLayout state, Layout reported) {
        if (reported.supersedes(state.newest)) {
            state.newest = reported;
        }
        RoutedLayout before = state.now;
        // A group name can be reused, so the same layout may now map to different routes.
        if (before != null
                && before.layout().equals(state.newest)
                && routeTable.all().containsAll(before.routes())) {
            return;
        }
        List<GroupRoute> routes = routesOf(state.newest).orElse(null);
        if (routes == null) {
            return;
        }
        RoutedLayout next = new RoutedLayout(state.database.id(), state.newest, routes, false);
        // Switch the users first, so that resumed clients are checked against those of the new group.
        if (before == null || before.main() != next.main()) {
            listener()
                    .mainGroupChanged(state.database, next.main(), next.layout().generation() > 0);
        }
        state.now = next;
        if (before != null) {
            LOG.info("database {} is now in {}", state.database.name(), String.join(", ", state.newest.groups()));
            listener().routesChanged(state.database.id());
        }
    }
}
