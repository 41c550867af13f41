// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.User;
import io.meridian.metadata.scram.ScramKeys;
import io.meridian.proto.DatabaseView;
import io.meridian.proto.KafkaCredentialRecord;
import io.meridian.router.common.Access;
import io.meridian.router.route.FeedWire;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RemoteReplica;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One database's users as this node knows them: from its replica, or from the group's leader while the replica cannot
 * supply them. Until either has, the configured users are used. Safe for any thread.
 */
final class DatabaseUsers {
    private static final long NEVER = -1;

    /** A replica that is staler than this is not trusted, because a user may have lost permissions since. */
    private static final long STALE_MILLIS = 10_000;
    /** A distrusted replica is trusted again once its staleness is at most this. */
    private static final long FRESH_MILLIS = 1_000;

    /** For how many ticks a stale replica's users are withheld at first, so that the leader can supply newer ones. */
    private static final int LEADER_WAIT_TICKS = 2;

    private static final AclUser WRITER = AclUser.NEW.with(rules("allkeys allchannels +@all"));

    /** A read-only user, who may neither enumerate all keys nor run anything that can write. */
    private static final AclUser READER = WRITER.with(rules("-@write -@admin -@dangerous -scan"
            + " -cluster|getkeysinslot -cluster|countkeysinslot -publish -spublish -eval -evalsha -fcall"
            + " -script|load -script|flush +role"));

    /** The read-only token of a created database is meant for web pages, and must reveal no key's name. */
    private static final AclUser PUBLIC_READER = READER.with(rules("-randomkey"));

    /** QUEUE.INFO needs read access to all keys, but this user has no command that reads one. */
    private static final AclUser QUEUE_READER = AclUser.NEW.with(rules("%R~* +ping +queue.info"));

    /**
     * The most that a read-only API key may run: a reader's commands, and those that only inspect. Its scripts need no
     * limit of their own, because it can run only read-only ones.
     */
    static final AclUser READ_ONLY_KEY = READER.with(rules("-script|kill -function|kill +scan +keys +sort_ro +info"
            + " +lastsave +monitor +slowlog|get +slowlog|len +client|list +hotkeys|get +config|get"
            + " +cluster|getkeysinslot +cluster|countkeysinslot +queue.info"));

    private final int id;
    private final boolean isOpen;
    private final AtomicLong version = new AtomicLong();
    private volatile @Nullable GroupView followed;
    private volatile boolean hasMoved;
    private Runnable unwatchReplica = () -> {};
    // The number of changes to the users, and that number at the time of the last read.
    private final AtomicLong changes = new AtomicLong();
    private volatile long loadedChanges = NEVER;
    private volatile Snapshot current;
    private volatile boolean isFromLeader;
    private Bytes leaderList = Bytes.EMPTY;
    private boolean wasKnown;
    // Guarded by the monitor. Positive while a stale replica's users are withheld.
    private int leaderWaitTicks;

    /**
     * A snapshot of the users.
     *
     * @param isKnown whether they match the group's state; otherwise they are the configured users, or may be
     *     outdated
     * @param changed what ACL commands have changed
     * @param rights each user's encoded permissions for scripts, computed on first use
     */
    record Snapshot(
            Database database,
            boolean isKnown,
            AclUsers changed,
            NavigableMap<Bytes, AclUser> all,
            Map<Bytes, Bytes> rights) {
        /** One user's encoded permissions. */
        Bytes rightsOf(Bytes name) {
            return rights.computeIfAbsent(
                    name,
                    _ -> Objects.requireNonNull(all.get(name)).rights(name).encoded());
        }

        /** Whether a user with this name has a password with this digest. */
        boolean has(Bytes name, String digest) {
            AclUser user = all.get(name);
            return user != null && user.passwords().contains(digest);
        }
    }

    /**
     * @param isOpen whether unauthenticated clients may use the database
     * @param isOnDemand whether the users are loaded for a client. The leader has then not been asked for them while
     *     the replica fell behind, so the replica's may include one that was deleted long ago
     */
    DatabaseUsers(Database database, boolean isOpen, boolean isOnDemand) {
        this.id = database.id();
        this.isOpen = isOpen;
        this.leaderWaitTicks = isOnDemand ? LEADER_WAIT_TICKS : 0;
        this.current = snapshot(database, true, AclUsers.NONE);
    }

    private Snapshot snapshot(Database database, boolean isKnown, AclUsers changed) {
        NavigableMap<Bytes, AclUser> all = changed.all(usersOf(database));
        // These are added last, so that no ACL command can change one, or keep it alive after its deletion.
        database.kafkaCredentials().forEach(credential -> all.put(Bytes.of(credential.getUser()), userOf(credential)));
        return new Snapshot(database, isKnown, changed, all, new ConcurrentHashMap<>());
    }

    /** A user without any permission for commands. Its rights to topics come from the record. */
    private static AclUser userOf(KafkaCredentialRecord credential) {
        String digest = credential.getTokenSha256();
        return AclUser.NEW
                .with(rules("on #" + digest))
                .withScramKeys(
                        Map.of(digest, ScramKeys.from(credential.getScramKeys()).encoded()));
    }

    private static List<Bytes> rules(String text) {
        return Arrays.stream(text.split(" ")).map(Bytes::of).toList();
    }

    /** The users in a database's configuration or record. */
    private NavigableMap<Bytes, AclUser> usersOf(Database database) {
        NavigableMap<Bytes, AclUser> users = new TreeMap<>();

        for (User user : database.users()) {
            users.put(
                    Bytes.of(user.name()),
                    new AclUser(
                            true,
                            isOpen && user.name().equals(User.DEFAULT),
                            false,
                            List.of(user.token().sha256()),
                            Map.of(),
                            user.consistency().map(Consistency::text).orElse(""),
                            rulesOf(database, user).selectors(),
                            0));
        }
        if (isOpen) {
            users.putIfAbsent(AclUsers.DEFAULT, WRITER.with(rules("on nopass")));
        }
        return users;
    }

    private static AclUser rulesOf(Database database, User user) {
        if (!user.isReadOnly()) {
            return WRITER;
        }
        if (!database.isCreated()) {
            return READER;
        }
        return user.name().equals(User.QUEUE_READER) ? QUEUE_READER : PUBLIC_READER;
    }

    int id() {
        return id;
    }

    boolean isOpen() {
        return isOpen;
    }

    Database database() {
        return current.database();
    }

    /** Switches to the catalog's current version of the database. */
    // Each version is one object, and comparing the contents would cost more than rebuilding the users.
    @SuppressWarnings("ReferenceEquality")
    synchronized void redefine(Catalog catalog) {
        // Read under the monitor, so that an older version never replaces a newer one.
        Database now = catalog.find(id).orElse(database());
        if (now != database()) {
            current = snapshot(now, current.isKnown(), current.changed());
            outdate();
        }
    }

    /** The users in the database's configuration or record, encoded as they are attached to ACL commands. */
    Bytes configured() {
        return AclUsers.encoded(usersOf(database()));
    }

    /** The current version. Read it before the users, so that a change in between outdates the access. */
    Access.Version version() {
        return new Access.Version(version, version.get());
    }

    /** Outdates every access that was granted so far. */
    void outdate() {
        version.incrementAndGet();
    }

    /**
     * Makes a replica the source of the users. The caller must call {@link #changed} when they change.
     *
     * @param unwatch unregisters the caller's watch when another replica takes over
     */
    synchronized void follow(GroupView from, boolean moved, Runnable unwatch) {
        if (followed == null) {
            current = snapshot(database(), false, AclUsers.NONE);
        }
        unwatchReplica.run();
        unwatchReplica = unwatch;
        hasMoved = moved;
        followed = from;
        changed();
    }

    /** Stops watching the replica, and outdates every access for good. */
    synchronized void close() {
        version.set(Long.MIN_VALUE);
        unwatchReplica.run();
    }

    /** Whether a replica has the users. After a move, it has them only once it has applied that move. */
    private boolean hasUsers(GroupView from) {
        KeyOwnership ownership = from.ownerships().get(id);
        return ownership == null ? !hasMoved : ownership.next().main().equals(from.group());
    }

    /** Marks the cached users as outdated. */
    void changed() {
        changes.incrementAndGet();
    }

    /** Whether the users have become known since the last call. Must be called from one thread only. */
    boolean takeNewlyKnown() {
        boolean before = wasKnown;
        wasKnown = current().isKnown();
        return wasKnown && !before;
    }

    Snapshot current() {
        refresh();
        return current;
    }

    /** Whether the upstream has applied a rotation that this node's catalog lacks. */
    boolean hasMissedRotation() {
        GroupView from = followed;
        return from != null
                && upstreamView(from)
                        .filter(view -> view.getTokenGeneration() > database().tokenGeneration())
                        .isPresent();
    }

    /** An upper bound on the age of the group's state as this node knows it. */
    long stalenessMillis() {
        GroupView from = followed;
        return from == null ? Long.MAX_VALUE : from.stalenessMillis();
    }

    /** Throws if the group is known to have a lower feature level. */
    void requireLevel(int needed) {
        GroupView from = followed;
        if (from != null && from.hasState()) {
            GroupRoute.requireLevel(from, needed);
        }
    }

    /** Counts one second of the wait for the leader's users. */
    synchronized void tick() {
        leaderWaitTicks = Math.max(0, leaderWaitTicks - 1);
    }

    /** Accepts a stale replica's users from now on, because no leader can supply newer ones. */
    synchronized void stopWaitingForLeader() {
        leaderWaitTicks = 0;
    }

    /** Whether the leader must be asked, because the local replica cannot supply the current users. */
    boolean needsLeader() {
        GroupView from = followed;
        refresh();
        return from != null && (isBehind(from) || loadedChanges != changes.get());
    }

    /**
     * Whether the replica cannot supply the current users. One that is out of disk space may serve old data for hours.
     */
    private boolean isBehind(GroupView from) {
        boolean canSupply = from instanceof Replica own
                ? own.isServing()
                : upstreamView(from).isPresent();
        // An upstream's view adds up to a second of staleness.
        long freshMillis = isRemote(from) ? 2 * FRESH_MILLIS : FRESH_MILLIS;
        return !canSupply || !hasUsers(from) || from.stalenessMillis() > (isFromLeader ? freshMillis : STALE_MILLIS);
    }

    /**
     * Switches back from the leader's list to the replica's, once the replica is current.
     *
     * @return whether it switched just now, in which case the users may have changed
     */
    synchronized boolean revertToReplica() {
        GroupView from = followed;
        if (!isFromLeader || from == null || isBehind(from)) {
            return false;
        }
        isFromLeader = false;
        changed();
        return true;
    }

    /**
     * Accepts the leader's list of changed users, in the format of {@link AclUsers#encoded}.
     *
     * @return whether the list is new
     */
    synchronized boolean acceptFromLeader(Bytes byLeader) {
        GroupView from = followed;
        boolean isLate = from != null && !isBehind(from);
        if (isLate || (isFromLeader && current.isKnown() && byLeader.equals(leaderList))) {
            return false;
        }
        current = decoded(byLeader);
        leaderList = byLeader;
        isFromLeader = true;
        return true;
    }

    private void refresh() {
        GroupView from = followed;
        if (loadedChanges != changes.get() && from != null) {
            refresh(from);
        }
    }

    /**
     * Reloads the users. Other threads wait on the monitor meanwhile, so that none mistakes the old users for current.
     */
    private synchronized void refresh(GroupView from) {
        long count = changes.get();
        boolean prefersLeader = isFromLeader || (leaderWaitTicks > 0 && !current.isKnown());
        if (loadedChanges == count || (prefersLeader && isBehind(from))) {
            return;
        }
        if (hasUsers(from) && loadFrom(from)) {
            loadedChanges = count;
        } else if (current.isKnown() && !isFromLeader && !isRemote(from)) {
            // The users changed, and this replica cannot supply them. With an upstream the update is merely pending:
            // the old users stay valid, and the leader is asked.
            current = snapshot(database(), false, current.changed());
        }
    }

    private static boolean isRemote(GroupView from) {
        return !(from instanceof Replica);
    }

    /** The upstream's latest view of the database. */
    private Optional<DatabaseView> upstreamView(GroupView from) {
        return from instanceof RemoteReplica remote ? remote.viewOf(id) : Optional.empty();
    }

    /** Loads the users from a replica; returns false if it has none to offer. */
    private boolean loadFrom(GroupView from) {
        if (!(from instanceof Replica own)) {
            Optional<DatabaseView> view = upstreamView(from);
            view.ifPresent(leaderList -> current = decoded(FeedWire.bytes(leaderList.getUsers())));
            return view.isPresent();
        }
        Optional<AclUsers> users = own.users(id);
        users.ifPresent(changed -> current = snapshot(database(), true, changed));
        return users.isPresent();
    }

    private Snapshot decoded(Bytes changed) {
        return snapshot(database(), true, AclUsers.readFrom(new ByteReader(changed)));
    }
}
