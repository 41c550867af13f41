// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.feed;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseView;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.proto.ReplicaView;
import io.meridian.router.acl.UsersFromLeader;
import io.meridian.router.common.NodeContext;
import io.meridian.router.quota.Metering;
import io.meridian.router.route.FeedStream;
import io.meridian.router.route.FeedWire;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RouteTable;
import io.meridian.router.tracking.ChangeInterests;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The upstream's side of the replica feed: supplies the {@code RemoteReplica} of each node that has no replica. Safe
 * for any thread.
 */
public final class FeedSender {
    /** How long to wait for an awaited index. The receiver repeats its request every second. */
    private static final long AWAITED_MILLIS = 5_000;

    private final NodeContext context;
    private final RouteTable routeTable;
    private final Catalog catalog;
    private final ChangeInterests interests;
    // Iterated for every entry with effects, and rarely modified.
    private final List<Receiver> receivers = new CopyOnWriteArrayList<>();

    public FeedSender(NodeContext context, RouteTable routeTable, Catalog catalog, ChangeInterests interests) {
        this.context = context;
        this.routeTable = routeTable;
        this.catalog = catalog;
        this.interests = interests;
    }

    /**
     * Opens a feed to another node, and returns the stream that accepts that node's requests.
     *
     * @param viewExecutor builds the views, which takes the group's shared lock
     */
    public FeedStream<FeedRequest> open(FeedStream<FeedUpdate> out, Executor viewExecutor) {
        return new Receiver(out, viewExecutor);
    }

    /** Forwards an entry's effects. Called on the applier's thread. */
    public void forward(GroupView from, List<Effect> effects) {
        for (Receiver receiver : receivers) {
            Replica own = receiver.replica;
            if (own != null && own.equals(from)) {
                receiver.sendEffects(own, effects);
            }
        }
    }

    /**
     * Closes every feed that is served from this replica, because the feeds would have a gap: the replica has skipped
     * some entries' effects, or is about to be removed.
     */
    public void missed(GroupView from) {
        receivers.stream().filter(receiver -> from.equals(receiver.replica)).forEach(Receiver::end);
    }

    /** Schedules a view for a replica's receivers, because its leader has changed. */
    public void changed(GroupView from) {
        receivers.stream().filter(receiver -> from.equals(receiver.replica)).forEach(Receiver::scheduleView);
    }

    private final class Receiver implements FeedStream<FeedRequest> {
        private final FeedStream<FeedUpdate> out;
        private final Executor viewExecutor;
        private final AtomicBoolean isViewDue = new AtomicBoolean();
        // Held while a view is built, so that views are sent in order. The applier never waits for it.
        private final Object viewLock = new Object();
        private final Map<Integer, Reply> sentUsers = new HashMap<>();

        // Set once, by the first request.
        private volatile @Nullable Replica replica;
        private volatile FeedRequest lastRequest = FeedRequest.getDefaultInstance();

        // These are guarded by the monitor.
        private Set<Integer> messagesOf = Set.of();
        private Set<Integer> changesOf = Set.of();
        private Map<Integer, KeyOwnership> sentOwnership = Map.of();
        // For each database in the views, the action that stops watching its users.
        private final Map<Integer, Runnable> userWatches = new HashMap<>();
        private Runnable cancelAwaited = () -> {};
        private boolean isClosed;

        Receiver(FeedStream<FeedUpdate> out, Executor viewExecutor) {
            this.out = out;
            this.viewExecutor = viewExecutor;
        }

        @Override
        public void send(FeedRequest request) {
            Replica own = routeTable
                    .find(request.getGroup())
                    .map(GroupRoute::localReplica)
                    .orElse(null);
            if (own == null || own.epoch() < request.getEpoch() || !follow(own, request)) {
                end();
                return;
            }
            sendView();
        }

        /** Applies a request; returns false if the stream has ended or belongs to another replica. */
        private synchronized boolean follow(Replica own, FeedRequest request) {
            if (isClosed || (replica != null && !own.equals(replica))) {
                return false;
            }
            if (replica == null) {
                replica = own;
                receivers.add(this);
            }
            messagesOf = Set.copyOf(request.getMessagesOfList());
            watchChangesOf(Set.copyOf(request.getChangesOfList()));
            lastRequest = request;
            cancelAwaited.run();
            cancelAwaited = request.getAwaitedIndex() > own.deliveredIndex()
                    ? own.whenApplied(request.getAwaitedIndex(), AWAITED_MILLIS, _ -> scheduleView())
                    : () -> {};
            return true;
        }

        private void watchChangesOf(Set<Integer> databases) {
            // Add before removing, so that a database in both sets is never without an interest.
            databases.forEach(interests::addDownstream);
            changesOf.forEach(interests::removeDownstream);
            changesOf = databases;
        }

        synchronized void sendEffects(Replica own, List<Effect> effects) {
            FeedUpdate.Builder feed = FeedUpdate.newBuilder();
            for (Effect effect : effects) {
                if ((effect instanceof Message ? messagesOf : changesOf).contains(effect.database())) {
                    feed.addEffects(FeedWire.record(effect));
                }
            }
            if (feed.getEffectsCount() > 0) {
                emit(own, feed.setIndex(own.visibleIndex()));
            }
        }

        private synchronized void emit(Replica own, FeedUpdate.Builder feed) {
            Map<Integer, KeyOwnership> ownerships = own.ownerships();
            if (!ownerships.equals(sentOwnership)) {
                sentOwnership = ownerships;
                feed.setOwnerships(FeedWire.record(ownerships));
            }
            out.send(feed.setIncarnation(own.incarnation()).build());
        }

        void scheduleView() {
            if (isViewDue.compareAndSet(false, true)) {
                try {
                    viewExecutor.execute(this::sendView);
                } catch (RejectedExecutionException closing) {
                    end();
                }
            }
        }

        private void sendView() {
            Replica own = replica;
            if (own == null) {
                sendViewNow();
            } else {
                own.readSoon(this::sendViewNow);
            }
        }

        private void sendViewNow() {
            isViewDue.set(false);
            synchronized (viewLock) {
                Replica own = replica;
                if (own == null || !own.isLive()) {
                    end();
                    return;
                }
                FeedRequest last = lastRequest;
                // Read the index before the users: the receiver assumes that they are at least as new as the index.
                long index = own.deliveredIndex();
                ReplicaView.Builder view = ReplicaView.newBuilder()
                        .setFilterVersion(last.getFilterVersion())
                        .setAskedNanos(last.getAskedNanos())
                        .setLeader(own.leader().orElse(""))
                        .setLevel(own.featureLevel())
                        .setStalenessMillis(own.stalenessMillis())
                        .setLeaderSilenceMillis(own.leaderSilenceMillis());
                Set<Integer> databases = databasesFor(own, last);
                watchUsersOf(own, databases);
                databases.forEach(database -> addTo(view, own, database));
                // The receiver forgets the users of a database that a view omits.
                sentUsers.keySet().retainAll(view.getDatabasesMap().keySet());
                emit(own, FeedUpdate.newBuilder().setIndex(index).setView(view));
            }
        }

        /** The databases that a view covers. The receiver finds a configured one by its changed passwords. */
        private Set<Integer> databasesFor(Replica own, FeedRequest request) {
            Stream<Database> wanted = request.hasActive()
                    ? Stream.concat(
                            catalog.preloaded().stream(),
                            Stream.concat(request.getActive().getIdsList().stream(), withChangedPasswords(own))
                                    .flatMap(id -> catalog.find(id).stream()))
                    : catalog.configured().stream();
            return wanted.filter(database -> {
                        KeyOwnership ownership = own.ownerships().get(database.id());
                        return (ownership == null ? database.firstLayout() : ownership.next())
                                .main()
                                .equals(own.group());
                    })
                    .map(Database::id)
                    .collect(Collectors.toSet());
        }

        private Stream<Integer> withChangedPasswords(Replica own) {
            return catalog.preloaded().size() == catalog.configured().size()
                    ? Stream.empty()
                    : own.changedUsers().keySet().stream().filter(id -> !DatabaseIds.isCreated(id));
        }

        /** Schedules a view whenever the users of one of these databases change. */
        private synchronized void watchUsersOf(Replica own, Set<Integer> databases) {
            userWatches.entrySet().removeIf(watch -> {
                boolean isEnded = isClosed || !databases.contains(watch.getKey());
                if (isEnded) {
                    watch.getValue().run();
                }
                return isEnded;
            });
            if (!isClosed) {
                databases.forEach(database -> userWatches.computeIfAbsent(
                        database, _ -> own.whenChanged(database, AclUsers.NUMBER, Bytes.EMPTY, this::scheduleView)));
            }
        }

        private void addTo(ReplicaView.Builder view, Replica own, int database) {
            DatabaseView.Builder databaseView = DatabaseView.newBuilder();
            Command.Query usersQuery = UsersFromLeader.query(context.commands());
            Command.Query query = keys -> {
                Metering.RecordedUsage seen =
                        Metering.RecordedUsage.in(keys, Bytes.of(lastRequest.getNode()), lastRequest.getStart());
                DatabaseCopy copy = keys.databases().find(database);
                databaseView
                        .setTokenGeneration(copy == null ? 0 : copy.tokenGeneration())
                        .setDay(seen.day())
                        .setToday(FeedWire.record(seen.today()))
                        .setReported(FeedWire.record(seen.reported()));
                return usersQuery.on(keys);
            };
            if (own.read(database, 0, query.answering()) instanceof Reply.Bulk users) {
                if (!users.equals(sentUsers.put(database, users))) {
                    databaseView.setUsers(FeedWire.wrapped(users.bytes()));
                }
                view.putDatabases(database, databaseView.build());
            }
        }

        @Override
        public void end() {
            synchronized (this) {
                isClosed = true;
                receivers.remove(this);
                cancelAwaited.run();
                messagesOf = Set.of();
                watchChangesOf(Set.of());
                userWatches.values().forEach(Runnable::run);
                userWatches.clear();
            }
            out.end();
        }
    }
}
