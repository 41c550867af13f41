// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import com.google.protobuf.ByteString;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.entry.AppliedWaiters;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.proto.DatabaseView;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.proto.ReplicaView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The view of a group on a node without a replica, fed by an upstream node that has one (ADR 0063).
 *
 * <p>It holds no keys, so reads go to the upstream or the leader. While it has an upstream it is live, and reports
 * messages and key changes like a replica, for the databases in the {@link FeedFilter}. Safe for any thread. Callbacks
 * run on a network thread instead of an applier's.
 */
public final class RemoteReplica implements GroupView, UpstreamLink.Reader {
    /** Reads do not wait for this node's writes on an upstream that is staler than this. */
    private static final long KEEPING_UP_MILLIS = 1_000;

    private final String group;
    private final FeedFilter feedFilter;
    private final Supplier<FeedRequest> requestTemplate;
    private final LongSupplier nanoClock;
    private final UpstreamLink link;

    // Written by one thread at a time: the one that delivers the feed.
    private volatile UpstreamStatus status;
    private volatile long feedIndex;
    // The databases as the current upstream reported them.
    private Map<Integer, DatabaseView> upstreamDatabases = Map.of();
    // The databases at the highest index that this node has seen. A lagging upstream must not restore a deleted user.
    private volatile Map<Integer, DatabaseView> databases = Map.of();
    private volatile long databasesIndex;
    private volatile Map<Integer, AclUsers> changedUsers = Map.of();
    // Whether a request for newly active databases is unanswered, and whether more have become active since. Each view
    // covers all active databases, so a burst of logins shares requests.
    private final AtomicBoolean awaitsDatabases = new AtomicBoolean();
    private final AtomicBoolean hasNewDatabases = new AtomicBoolean();
    private volatile boolean hasHadUpstream;

    // The highest index of any write that was acknowledged to a client of this node.
    private final AtomicLong acknowledged = new AtomicLong();
    private final AppliedWaiters waiters = new AppliedWaiters();
    private final Map<Name, Set<Watcher>> watchers = new ConcurrentHashMap<>();
    private final Set<FilterWaiter> filterWaiters = ConcurrentHashMap.newKeySet();
    // The filter version and the awaited index in the last request to the upstream.
    private volatile long sentFilterVersion;
    private volatile long requestedIndex;
    private volatile long lastRequestNanos;

    private volatile Consumer<List<Effect>> effects = _ -> {};
    private volatile Runnable missed = () -> {};
    private volatile Runnable leaderChanged = () -> {};

    /**
     * The last known status of the upstream's replica.
     *
     * @param upstream empty while there is no upstream; the other fields then come from the previous one
     * @param requestedNanos on this node's clock; the view was built no earlier than this
     * @param index the upstream's applied index when it built the view
     */
    public record UpstreamStatus(
            String upstream,
            ReplicaView view,
            long requestedNanos,
            long index,
            long incarnation,
            Map<Integer, KeyOwnership> ownerships) {}

    /** These are not records, because two waits with the same action must stay distinct in a set. */
    private static final class Watcher {
        final Runnable action;

        Watcher(Runnable action) {
            this.action = action;
        }
    }

    private static final class FilterWaiter {
        final long filterVersion;
        final Runnable action;

        FilterWaiter(long filterVersion, Runnable action) {
            this.filterVersion = filterVersion;
            this.action = action;
        }
    }

    /**
     * The first {@link #tick} connects to an upstream.
     *
     * @param requestTemplate supplies the request fields that identify the group, its epoch, this node and its process
     * @param level the group's feature level, until an upstream reports it
     * @param knownIndex the highest index of the group that this node has already seen
     */
    public RemoteReplica(
            Supplier<FeedRequest> requestTemplate,
            int level,
            long knownIndex,
            FeedFilter feedFilter,
            Peers peers,
            Supplier<List<UpstreamLink.Candidate>> candidates,
            LongSupplier nanoClock) {
        this.group = requestTemplate.get().getGroup();
        this.databasesIndex = knownIndex;
        this.requestTemplate = requestTemplate;
        this.feedFilter = feedFilter;
        this.nanoClock = nanoClock;
        this.status =
                new UpstreamStatus("", ReplicaView.newBuilder().setLevel(level).build(), 0, 0, 0, Map.of());
        this.link = new UpstreamLink(group, peers, candidates, this::request, this);
    }

    private FeedRequest request() {
        long awaited = waiters.lowest();
        FeedRequest request = feedFilter
                .request()
                .mergeFrom(requestTemplate.get())
                .setActive(io.meridian.proto.DatabaseIds.newBuilder()
                        .addAllIds(watched(name -> name.number() == AclUsers.NUMBER)))
                .setAskedNanos(nanoClock.getAsLong())
                .setAwaitedIndex(awaited == Long.MAX_VALUE ? 0 : awaited)
                .build();
        sentFilterVersion = request.getFilterVersion();
        requestedIndex = request.getAwaitedIndex();
        lastRequestNanos = request.getAskedNanos();
        return request;
    }

    /** Maintains the upstream link, and ends waits that have timed out; call about once a second. */
    public void tick() {
        link.tick();
        waiters.failOverdue(nanoClock.getAsLong());
    }

    /** Asks the upstream for a new view, unless one was requested within the given time. */
    public void refresh(long millis) {
        if (nanoClock.getAsLong() - lastRequestNanos >= TimeUnit.MILLISECONDS.toNanos(millis)) {
            link.sendRequest();
        }
    }

    /** Discards the known indexes after a failover, which reuses them for other entries. */
    public void reset() {
        link.reconnect(() -> {
            UpstreamStatus before = status;
            status = new UpstreamStatus("", before.view(), before.requestedNanos(), 0, before.incarnation(), Map.of());
            resetIndexes();
        });
    }

    private void resetIndexes() {
        acknowledged.set(0);
        databasesIndex = 0;
    }

    /** Disconnects from the upstream, and fails all waits. */
    public void close() {
        link.close();
        waiters.close();
    }

    @Override
    public void receive(String node, FeedUpdate feed) {
        UpstreamStatus before = status;
        List<Effect> all = feed.getEffectsList().stream().map(FeedWire::effect).toList();
        Map<Integer, KeyOwnership> ownerships =
                feed.hasOwnerships() ? FeedWire.ownerships(feed.getOwnerships()) : before.ownerships();
        if (before.incarnation() != 0 && before.incarnation() != feed.getIncarnation()) {
            resetIndexes();
        }
        feedIndex = before.upstream().isEmpty() ? feed.getIndex() : Math.max(feedIndex, feed.getIndex());
        if (feed.hasView()) {
            if (before.upstream().isEmpty()) {
                // Effects were missed while there was no upstream. Report the gap before going live, so that it does
                // not affect clients that subscribe afterwards.
                missed.run();
            }
            // Update the users first, because a client that waits for the index is checked against them.
            List<Integer> withNewUsers = updateDatabases(feed.getView().getDatabasesMap(), feed.getIndex());
            status = new UpstreamStatus(
                    node,
                    feed.getView(),
                    feed.getView().getAskedNanos(),
                    feed.getIndex(),
                    feed.getIncarnation(),
                    ownerships);
            withNewUsers.forEach(database -> wake(new Name(database, AclUsers.NUMBER, Bytes.EMPTY)));
            onView(before);
            return;
        }
        if (feed.hasOwnerships()) {
            status = new UpstreamStatus(
                    node, before.view(), before.requestedNanos(), before.index(), before.incarnation(), ownerships);
        }
        if (!watchers.isEmpty()) {
            all.forEach(this::wakeFor);
        }
        effects.accept(all);
    }

    /** Stores a view's databases, and returns those whose users have changed. */
    private List<Integer> updateDatabases(Map<Integer, DatabaseView> views, long index) {
        Map<Integer, DatabaseView> all = new HashMap<>();
        views.forEach((database, view) -> all.put(
                database,
                view.hasUsers()
                        ? view
                        : view.toBuilder()
                                .setUsers(usersIn(upstreamDatabases, database))
                                .build()));
        upstreamDatabases = all;
        if (index < databasesIndex) {
            return List.of();
        }
        Map<Integer, DatabaseView> before = databases;
        databases = all;
        databasesIndex = index;
        List<Integer> changed = all.keySet().stream()
                .filter(database -> !before.containsKey(database)
                        || !usersIn(before, database).equals(usersIn(all, database)))
                .toList();
        updateChangedUsers(changed, all);
        return changed;
    }

    private void updateChangedUsers(List<Integer> changed, Map<Integer, DatabaseView> all) {
        List<Integer> configured = changed.stream()
                .filter(database -> !DatabaseIds.isCreated(database))
                .toList();
        if (!configured.isEmpty()) {
            Map<Integer, AclUsers> next = new HashMap<>(changedUsers);
            next.keySet().retainAll(all.keySet());
            configured.forEach(database ->
                    next.put(database, AclUsers.readFrom(new ByteReader(FeedWire.bytes(usersIn(all, database))))));
            changedUsers = Map.copyOf(next);
        }
    }

    /** Covers only configured databases. */
    @Override
    public Map<Integer, AclUsers> changedUsers() {
        return changedUsers;
    }

    private void requestNewDatabases() {
        if (hasNewDatabases.get() && awaitsDatabases.compareAndSet(false, true)) {
            hasNewDatabases.set(false);
            link.sendRequest();
        }
    }

    private static ByteString usersIn(Map<Integer, DatabaseView> views, int database) {
        return views.getOrDefault(database, DatabaseView.getDefaultInstance()).getUsers();
    }

    private void onView(UpstreamStatus before) {
        UpstreamStatus now = status;
        hasHadUpstream = true;
        if (before.upstream().isEmpty()) {
            // The watchers have received no changes since they registered.
            List.copyOf(watchers.keySet()).forEach(this::wake);
        }
        if (before.upstream().isEmpty()
                || !before.view().getLeader().equals(now.view().getLeader())) {
            leaderChanged.run();
        }
        filterWaiters.forEach(this::notifyIfConfirmed);
        notifyWaiters();
        awaitsDatabases.set(false);
        requestNewDatabases();
        // The upstream sends an extra view only for the one index in the last request.
        if (waiters.size() > 0 && requestedIndex <= now.index()) {
            link.sendRequest();
        }
    }

    private void notifyWaiters() {
        UpstreamStatus now = status;
        if (!now.upstream().isEmpty()) {
            waiters.reached(now.index());
        }
    }

    private void notifyIfConfirmed(FilterWaiter waiter) {
        if ((!isLive() || hasConfirmed(waiter.filterVersion)) && filterWaiters.remove(waiter)) {
            waiter.action.run();
        }
    }

    private void wakeFor(Effect effect) {
        if (effect instanceof Change change && change.scope() == Effects.Scope.KEY) {
            wake(new Name(change.database(), change.number(), change.key()));
        } else if (effect instanceof Change) {
            watchers.keySet().stream()
                    .filter(name -> name.database() == effect.database() && name.number() != AclUsers.NUMBER)
                    .forEach(this::wake);
        }
    }

    private void wake(Name name) {
        watchers.getOrDefault(name, Set.of()).forEach(watcher -> watcher.action.run());
    }

    @Override
    public void lost() {
        UpstreamStatus before = status;
        status = new UpstreamStatus(
                "", before.view(), before.requestedNanos(), before.index(), before.incarnation(), before.ownerships());
        missed.run();
        // Skip the watchers of users, which stay as last reported until the next upstream or the leader updates them.
        watchers.keySet().stream()
                .filter(name -> name.number() != AclUsers.NUMBER)
                .forEach(this::wake);
        filterWaiters.forEach(this::notifyIfConfirmed);
    }

    /** Whether the upstream has confirmed this version of the feed filter, or a later one. */
    public boolean hasConfirmed(long version) {
        UpstreamStatus now = status;
        return !now.upstream().isEmpty() && now.view().getFilterVersion() >= version;
    }

    /** Runs the action once {@link #hasConfirmed} is true or there is no upstream, possibly before this returns. */
    public void whenConfirmed(long version, Runnable action) {
        FilterWaiter waiter = new FilterWaiter(version, action);
        filterWaiters.add(waiter);
        notifyIfConfirmed(waiter);
        sendFilter(version);
    }

    /** Sends the feed filter, unless this version was already sent. */
    public void sendFilter(long version) {
        if (sentFilterVersion < version) {
            link.sendRequest();
        }
    }

    public boolean hasHadUpstream() {
        return hasHadUpstream;
    }

    public UpstreamStatus status() {
        return status;
    }

    /** The latest state that the upstream sent for a database; empty unless this is the database's main group. */
    public Optional<DatabaseView> viewOf(int database) {
        return Optional.ofNullable(databases.get(database));
    }

    /** The databases in which a local client waits for a change of a key. */
    public Set<Integer> watched() {
        return watched(name -> name.number() != AclUsers.NUMBER);
    }

    private Set<Integer> watched(Predicate<Name> isIncluded) {
        return watchers.keySet().stream().filter(isIncluded).map(Name::database).collect(Collectors.toSet());
    }

    /** Records a write that was acknowledged to a local client, whose next connection may read through this node. */
    void acknowledged(long index) {
        if (index > acknowledged.get()) {
            acknowledged.accumulateAndGet(index, Math::max);
        }
    }

    /** The index for which a read on the upstream waits briefly, so that it sees the writes of this node's clients. */
    public long awaitedIndex() {
        return status.view().getStalenessMillis() <= KEEPING_UP_MILLIS ? acknowledged.get() : 0;
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public boolean isLive() {
        return !status.upstream().isEmpty();
    }

    @Override
    public Optional<String> degradation() {
        return isLive()
                ? Optional.empty()
                : Optional.of("has no replica of group " + group + ", and reaches no node with one that serves");
    }

    /** A retryable error, because the next upstream is usually found within a round trip. */
    @Override
    public Optional<Reply.Failure> stoppedError() {
        return degradation().map(reason -> FailureKind.LOADING.failure("this node " + reason));
    }

    @Override
    public Optional<String> leader() {
        UpstreamStatus now = status;
        return Optional.of(now.view().getLeader())
                .filter(leader -> !leader.isEmpty() && !now.upstream().isEmpty());
    }

    @Override
    public long incarnation() {
        return status.incarnation();
    }

    @Override
    public int featureLevel() {
        return status.view().getLevel();
    }

    @Override
    public Map<Integer, KeyOwnership> ownerships() {
        return status.ownerships();
    }

    /**
     * The index of the last view; {@link #whenApplied} requests an earlier update. It decreases if the next upstream
     * lags.
     */
    @Override
    public long appliedIndex() {
        return status.index();
    }

    /** The index of the last feed message. While effects are delivered, it is that of their entry. */
    @Override
    public long visibleIndex() {
        return feedIndex;
    }

    @Override
    public long stalenessMillis() {
        UpstreamStatus now = status;
        return aged(now, now.view().getStalenessMillis());
    }

    @Override
    public long leaderSilenceMillis() {
        UpstreamStatus now = status;
        return aged(now, now.view().getLeaderSilenceMillis());
    }

    private long aged(UpstreamStatus known, long millis) {
        return known.upstream().isEmpty() || millis == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : millis + TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - known.requestedNanos());
    }

    @Override
    public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
        Runnable unregister = waiters.add(index, nanoClock.getAsLong(), timeoutMillis, action);
        long asked = requestedIndex;
        boolean isReached = isLive() && index <= appliedIndex();
        notifyWaiters();
        if (!isReached && (index < asked || asked <= appliedIndex())) {
            link.sendRequest();
        }
        return unregister;
    }

    /** Supports one listener. The interest is ignored, because the {@link FeedFilter} select the effects. */
    @Override
    public void onEffects(Consumer<List<Effect>> listener, Runnable whenMissed, Effects.Interest interest) {
        effects = listener;
        missed = whenMissed;
    }

    /** Supports one listener. */
    @Override
    public void onLeaderChange(Runnable listener) {
        leaderChanged = listener;
    }

    @Override
    public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
        Name name = new Name(database, number, key);
        Watcher watcher = new Watcher(action);
        watchers.compute(name, (_, others) -> {
            Set<Watcher> all = others == null ? ConcurrentHashMap.newKeySet() : others;
            all.add(watcher);
            return all;
        });
        if (number != AclUsers.NUMBER) {
            long version = feedFilter.add(database, false, true);
            if (isLive() && !hasConfirmed(version)) {
                // The key may change before the upstream has the new filter.
                whenConfirmed(version, () -> wake(name));
            }
        } else if (isLive() && !databases.containsKey(database)) {
            hasNewDatabases.set(true);
            requestNewDatabases();
        }
        return () -> watchers.computeIfPresent(name, (_, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
    }
}
