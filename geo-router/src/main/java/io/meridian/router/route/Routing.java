// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Permissions;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.command.Spec;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Topology;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientContext;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.NodeContext;
import io.meridian.router.token.SessionToken;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the group for each of a session's commands. All unanswered commands are at one group, which preserves their
 * order; a command for another group waits for them. Confined to the event loop.
 */
public final class Routing {
    private final NodeContext context;
    private final ClientState clientState;
    private final IntSupplier unanswered;
    private final Layouts layouts;
    private final RouteTable routeTable;
    private final Listener listener;
    private Layouts.@Nullable DatabaseLayout database;
    // The layout that the session uses; null before its first command that needs a group.
    private @Nullable RoutedLayout layout;
    // The same layout, for the fast path. Null if the database is split or held, or if its group may have lost it.
    private @Nullable RoutedLayout plain;
    private @Nullable GroupRoute current;

    /** The routing decision for a command. */
    public enum Decision {
        /** The command goes to {@link #current}, if it needs a group at all. */
        ONE,
        /** The command fans out to several groups. */
        SEVERAL,
        /** The command must be offered again after all earlier ones are answered. */
        LATER,
        /** The command must be offered again after its database has switched to another group. */
        HELD
    }

    /** The session's transaction, as far as routing needs it. */
    public interface TransactionKeys {
        /** Whether commands are being queued. */
        boolean isOpen();

        /** Calls the action for each queued command that a group will run. */
        void forEachQueued(BiConsumer<Spec, Args> action);

        /** Any one of the watched keys, which are all in the same group. */
        Optional<Bytes> watchedKey();

        /** Whether the transaction writes and has an idempotency key, so that a group may have stored its reply. */
        boolean mayBeRepetition();

        /** Makes EXEC apply nothing. It returns the stored reply, or else the error for keys in several groups. */
        void onlyLookUpAnswer();
    }

    /** Notified when the session starts to use another group or layout. */
    public interface Listener {
        /** The session is about to use another database, or {@link ClientState#NO_DATABASE}. */
        void entered(int database);

        /** The session's next commands go to another group. */
        void groupChanged();

        /** From now on the session must not see a state of the group from before this fence of a move. */
        void fencePassed(GroupRoute route, Layout.Fence fence);
    }

    public Routing(ClientContext client, Layouts layouts, RouteTable routeTable, Listener listener) {
        this.context = client.node();
        this.clientState = client.clientState();
        this.unanswered = client.unanswered();
        this.layouts = layouts;
        this.routeTable = routeTable;
        this.listener = listener;
    }

    /** Switches to another database, or to none. */
    public void enter(Optional<Access> access) {
        listener.entered(access.map(Access::databaseId).orElse(ClientState.NO_DATABASE));
        database = access.map(opened -> layouts.activate(opened.definition())).orElse(null);
        layout = null;
        plain = null;
        current = database == null ? null : database.now().main();
    }

    /** The group of the commands in flight, or of the last command. The session must be authenticated. */
    public GroupRoute current() {
        return Objects.requireNonNull(current);
    }

    /** The newest layout of the session's database. The session must be authenticated. */
    public RoutedLayout newest() {
        return Objects.requireNonNull(database).now();
    }

    /** The layout that the session uses. */
    public RoutedLayout layout() {
        return layout == null ? newest() : layout;
    }

    /** Whether every command goes to {@link #current}, which is nearly always the case. */
    @SuppressWarnings("ReferenceEquality")
    // every change creates a new object
    public boolean isPlain() {
        return database == null || database.now() == plain;
    }

    /** Routes a command. Throws if its keys span several groups and it needs them in one. */
    public Decision decide(Command command, Args args, TransactionKeys transaction) {
        boolean isExec = command.spec().has(Flag.ENDS_TRANSACTION) && transaction.isOpen();
        boolean isLocal = command instanceof Command.Local;
        if (isLocal && !isExec && command.spec().keys().isEmpty()) {
            return Decision.ONE;
        }
        RoutedLayout now = newest();
        if (now.isHeld()) {
            return Decision.HELD;
        }
        if (!now.equals(layout)) {
            if (unanswered.getAsInt() > 0 && now.layout().generation() > 0) {
                return Decision.LATER;
            }
            adopt(now);
        }
        if (!now.isSplit()) {
            requireArrived(now, now.main());
            return Decision.ONE;
        }
        NeededGroups needed = new NeededGroups(now);
        if (isLocal) {
            transaction.watchedKey().ifPresent(needed::add);
        }
        if (isExec) {
            transaction.forEachQueued(needed::add);
        } else {
            needed.add(command.spec(), args);
        }
        RequestPolicy spread = command.spec().requestPolicy();
        if (needed.areSeveral && isExec && transaction.mayBeRepetition()) {
            if (unanswered.getAsInt() > 0) {
                return Decision.LATER;
            }
            // The transaction may have run before its keys were split. Moves copy the stored replies, so any of its
            // groups has it.
            requireArrived(now, needed.route());
            use(needed.route());
            transaction.onlyLookUpAnswer();
            return Decision.ONE;
        }
        if (needed.areSeveral && (spread == RequestPolicy.ONE || spread == RequestPolicy.UNSUPPORTED)) {
            throw new CommandException(isExec ? Errors.execAborted(Errors.CROSS_REGION.line()) : Errors.CROSS_REGION);
        }
        if (unanswered.getAsInt() > 0 && (needed.areSeveral || needed.route() != current)) {
            return Decision.LATER;
        }
        (needed.areSeveral ? now.routes() : List.of(needed.route())).forEach(route -> requireArrived(now, route));
        use(needed.route());
        if (needed.areSeveral) {
            context.checkSizes(command.spec(), args);
        }
        return needed.areSeveral ? Decision.SEVERAL : Decision.ONE;
    }

    /**
     * Rejects commands for a group that a failover or a restore has rolled back to before the keys arrived. It would
     * accept any write, although the keys are about to fall back to another group. The same holds for a source that may
     * have lost its fence.
     */
    private void requireArrived(RoutedLayout now, GroupRoute route) {
        if (isHeldSource(route)) {
            throw new CommandException(Errors.KEYS_MOVING);
        }
        if (isUnknown(route)
                ? !now.isKnownLocally(route) && !isArrivalRecorded(now, route)
                : mayHaveMissedMove(now, route)) {
            throw new CommandException(Errors.KEYS_MOVING);
        }
    }

    private boolean isHeldSource(GroupRoute route) {
        return context.topology().holdsSource(clientState.databaseId(), route.name());
    }

    /** Whether this node cannot tell yet which history a group has, because its replica is loading or still empty. */
    private static boolean isUnknown(GroupRoute route) {
        return !route.view().hasState() || route.view().incarnation() == 0;
    }

    /**
     * Whether the topology shows that a group has its keys. After a restore it has no layouts, and after a failover the
     * group may have lost its fence.
     */
    private boolean isArrivalRecorded(RoutedLayout now, GroupRoute route) {
        Topology topology = context.topology();
        int id = clientState.databaseId();
        long generation = topology.recordedLayout(id).map(Layout::generation).orElse(0L)
                + (topology.move().filter(move -> move.getDatabase() == id).isPresent() ? 1 : 0);
        return now.layout().fences().stream()
                .filter(fence -> fence.group().equals(route.name()))
                .allMatch(fence -> now.layout().generation() <= generation
                        && topology.surviving(fence).index() == fence.index());
    }

    private boolean mayHaveMissedMove(RoutedLayout now, GroupRoute route) {
        return !now.isKnownLocally(route)
                && now.layout().fences().stream()
                        .anyMatch(fence -> fence.group().equals(route.name())
                                && (!route.view().hasIncarnation(fence.incarnation())
                                        || !context.topology().surviving(fence).equals(fence)));
    }

    /** Routes a blocked command by the newest layout, and throws like {@link #decide}. No attempt may be in flight. */
    public void reroute(Spec command, Args line) {
        RoutedLayout now = newest();
        adopt(now);
        NeededGroups needed = new NeededGroups(now);
        needed.add(command, line);
        if (needed.areSeveral) {
            throw new CommandException(Errors.CROSS_REGION);
        }
        use(needed.route());
    }

    /** Directs the next commands to a group. No command may be in flight to another one. */
    public void use(GroupRoute route) {
        if (route != current) {
            current = route;
            listener.groupChanged();
        }
    }

    /**
     * Adds the last failover of any removed group to a token of a moved database, which that group's old region may
     * still serve. The metadata group's entry carries it, because every node knows that group. A node with a later
     * topology ignores it, like the epoch of an abandoned failover.
     */
    public SessionToken withRemovedFailover(SessionToken token) {
        Topology topology = context.topology();
        long epoch = topology.record().getRemovedEpoch();
        if (epoch == 0 || database == null || newest().layout().generation() == 0) {
            return token;
        }
        return routeTable
                .find(topology.metadataGroup().id().toString())
                .map(route -> token.withEpochOf(
                        new SessionToken.Seen(route.name(), route.view().incarnation(), 1, epoch)))
                .orElse(token);
    }

    /** The fences of a layout, reduced to what survived failovers. */
    public List<Layout.Fence> fencesOf(Layout layout) {
        return layout.fences().stream().map(context.topology()::surviving).toList();
    }

    private void adopt(RoutedLayout now) {
        layout = now;
        // Until a group's state is known, a restore cannot be ruled out, so each command must check again.
        boolean isUnknown = isUnknown(now.main()) && !now.isKnownLocally(now.main());
        boolean mayRefuse = isUnknown || mayHaveMissedMove(now, now.main()) || isHeldSource(now.main());
        plain = now.isSplit() || now.isHeld() || mayRefuse ? null : now;
        if (!now.isSplit()) {
            use(now.main());
        }
        // With these fences in its token, the session cannot read the old state on a node that has missed the move.
        for (Layout.Fence fence : fencesOf(now.layout())) {
            routeTable
                    .find(fence.group())
                    .filter(route -> route.view().hasIncarnation(fence.incarnation()))
                    .ifPresent(route -> listener.fencePassed(route, fence));
        }
    }

    /** Collects the groups that some commands need. */
    private static final class NeededGroups {
        private final RoutedLayout layout;
        private @Nullable GroupRoute first;
        boolean areSeveral;

        NeededGroups(RoutedLayout layout) {
            this.layout = layout;
        }

        void add(Spec command, Args line) {
            areSeveral |= layout.isSplit()
                    && (command.requestPolicy().coversAllKeys()
                            || Permissions.optionThatReadsAll(command, line).isPresent());
            if (command.has(Flag.NEEDS_CONFIGURED_USERS)
                    || command.has(Flag.USES_HIDDEN_KEYS)
                    || command.family() == Family.MERIDIAN) {
                add(layout.main());
            }
            RequestPolicy.forEachKey(command, line, visitor -> add(line.bytesAt(visitor)));
        }

        void add(Bytes key) {
            add(layout.of(key));
        }

        private void add(GroupRoute route) {
            if (first == null) {
                first = route;
            }
            areSeveral |= route != first;
        }

        GroupRoute route() {
            return first == null ? layout.main() : first;
        }
    }
}
