// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.tracking;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Session;
import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.notify.Effects.Writer;
import io.meridian.router.common.ClientContext;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Loop;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Routing;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one client may cache (CLIENT TRACKING). It gets one invalidation when a key changes on this node.
 * Confined to the event loop.
 *
 * <p>A key is registered before it is read, so no change is missed. If the read saw a newer state than this node has
 * applied, the client gets a redundant invalidation.
 */
public final class TrackedKeys implements Session.Tracking {
    /**
     * Limit (clients): {@code CLIENT TRACKING} | {KEYS_MAX} keys and {TrackingCommands.PREFIXES_MAX} prefixes per
     * client; 1/{ChangeInterests.HEAP_DIVISOR} of the heap in total | A key is invalidated; a prefix is refused
     */
    private static final int KEYS_MAX = 100_000;
    /** The estimated heap overhead of a tracked key or prefix. */
    private static final int OVERHEAD_BYTES = 512;

    private static final Reply INVALIDATE = Reply.Bulk.of("invalidate");
    // The channel on which RESP2 clients receive invalidations, provided that they have any subscription.
    private static final Reply CHANNEL = Reply.Bulk.of("__redis__:invalidate");

    private static final Args TRACKING_COMMAND = Args.of("CLIENT", "TRACKING", "ON");

    private final Loop loop;
    private final Routing routing;
    private final TrackingContext node;
    private final ChangeInterests interests;
    private final TrackingTable trackingTable;
    private final Connection connection;
    private final ClientState clientState;
    // The tracked keys, in the order in which they were first read.
    private final Set<Name> keys = new LinkedHashSet<>();
    private final ScriptReads scriptReads;
    private Options options = Options.OFF;
    private boolean isBroken;
    private boolean isLink;
    private int version;
    // The database of the tracked keys; valid while tracking is on.
    private int database;
    // The client's own writes, which cause no invalidation under NOLOOP. Also null if there was no budget for them.
    private @Nullable OwnWrites ownWrites;
    // The number of commands that CLIENT CACHING still covers: itself, and the next one. A transaction counts as one
    // command.
    private int cachingCommandsLeft;
    // The REDIRECT target if it is on another node, until it is known to be gone.
    private @Nullable RemoteTarget remoteTarget;

    private record RemoteTarget(String node, long id) {}

    public TrackedKeys(ClientContext client, Routing routing, TrackingContext node, TrackingTable trackingTable) {
        this.loop = client.loop();
        this.connection = client.connection();
        this.clientState = client.clientState();
        this.routing = routing;
        this.node = node;
        this.interests = node.interests();
        this.trackingTable = trackingTable;
        this.scriptReads = new ScriptReads(client, routing, node, trackingTable, this);
    }

    @Override
    public Options options() {
        return options;
    }

    @Override
    public boolean isRedirectBroken() {
        return isBroken;
    }

    /** A number that changes whenever tracking is enabled or its options change. */
    public int version() {
        return version;
    }

    public int database() {
        return database;
    }

    /** Whether this group holds keys of the client's database. */
    public boolean isOf(GroupRoute route) {
        return routing.newest().routes().contains(route);
    }

    @Override
    public void track(Options wanted) {
        if (wanted.mode() == Mode.OFF) {
            stop();
            return;
        }
        if (wanted.mode() == Mode.BROADCAST) {
            if (clientState.hidesKeyNames()) {
                throw new CommandException(
                        "NOPERM the read-only token may not use BCAST, which shows the names of keys: grant it SCAN");
            }
            routing.newest().routes().forEach(GroupRoute::requireApplying);
        }
        List<Bytes> added = wanted.prefixes().stream()
                .filter(prefix -> !options.prefixes().contains(prefix))
                .toList();
        if (!interests.budget().tryAcquire(clientState.databaseId(), bytesOf(added))) {
            throw new CommandException("ERR too many prefixes: the tracking limit "
                    + interests.budget().limitOf(clientState.databaseId()));
        }
        if (options.mode() == Mode.OFF) {
            database = clientState.databaseId();
            if (isLink) {
                interests.registerLink(database);
            } else {
                interests.register(database);
            }
            trackingTable.add(this);
        }
        for (Bytes prefix : added) {
            interests.add(database);
            trackingTable.prefixes().add(database, prefix, this);
        }
        if (!wanted.isNoLoop()) {
            forgetOwnWrites();
        } else if (ownWrites == null && interests.budget().tryAcquire(database, OwnWrites.BYTES)) {
            ownWrites = new OwnWrites();
        }
        options = wanted;
        version++;
        setRedirectBroken(false);
    }

    /**
     * Starts to track all reads of an edge's cache link, while tracking is off. The edge expires its entries itself, so
     * no sleeping database wakes to report an expiry.
     */
    public void trackForLink() {
        isLink = true;
        track(new Options(Mode.ALL, false, 0, List.of()));
    }

    private void setRedirectBroken(boolean broken) {
        isBroken = broken;
        clientState.tracked(options, broken);
    }

    private static long bytesOf(List<Bytes> names) {
        return names.stream().mapToLong(TrackedKeys::bytesOf).sum();
    }

    private static long bytesOf(Bytes name) {
        return (long) OVERHEAD_BYTES + name.length();
    }

    private void forgetOwnWrites() {
        if (ownWrites != null) {
            ownWrites = null;
            interests.budget().release(database, OwnWrites.BYTES);
        }
    }

    @Override
    public void markNextCommand() {
        cachingCommandsLeft = 2;
    }

    @Override
    public boolean isNextCommandMarked() {
        return cachingCommandsLeft > 0;
    }

    public boolean isOn() {
        return options.mode() != Mode.OFF;
    }

    /** Whether {@link #beforeRead} and {@link #commandAccepted} must be called. */
    public boolean tracksReads() {
        return options.mode() != Mode.OFF && options.mode() != Mode.BROADCAST;
    }

    /** Whether the client may cache the result of this command. */
    public boolean isCacheable(Command command) {
        return command instanceof Command.Read && cachesReads();
    }

    /** Whether the client may cache what its current command or script reads. */
    public boolean cachesReads() {
        return switch (options.mode()) {
            case OFF, BROADCAST -> false;
            case ALL -> true;
            case OPT_IN -> isNextCommandMarked();
            case OPT_OUT -> !isNextCommandMarked();
        };
    }

    public ScriptReads scriptReads() {
        return scriptReads;
    }

    /**
     * Registers the keys of a command that is about to run on a numbered database. It may be called again for a command
     * that is offered again.
     */
    public void beforeRead(Command command, Args args, int number) {
        // For a script, the report lists the keys that it actually read.
        if (isCacheable(command) && !ScriptReads.isReported(command.spec(), args)) {
            trackKeys(command, args, number);
        }
    }

    /** Registers the keys of a command whose reply the client may cache. */
    public void trackKeys(Command command, Args args, int number) {
        command.spec().forEachKey(args, at -> register(new Name(database, number, args.bytesAt(at))));
    }

    /** Called after a command was accepted outside an open transaction. */
    public void commandAccepted() {
        cachingCommandsLeft = Math.max(0, cachingCommandsLeft - 1);
    }

    /** Whether {@link #wrote} must be called. */
    public boolean tracksWrites() {
        return ownWrites != null;
    }

    /** Records a write by its batch sequence and its position among that batch's writes. */
    public void wrote(long sequence, int position) {
        if (ownWrites != null) {
            ownWrites.add(sequence, position);
        }
    }

    /** Forgets the client's writes when it switches groups, because each group has its own batch sequence. */
    public void forgetWrites() {
        if (ownWrites != null) {
            ownWrites.clear();
        }
    }

    /**
     * Invalidates everything after a move, because this node may not have applied the last changes in the old group.
     */
    public void moved() {
        if (options.mode() != Mode.OFF) {
            allChanged();
        }
    }

    boolean isOwn(Writer by) {
        return ownWrites != null
                && by.origin() == loop.origin(routing.current().ordinal())
                && ownWrites.has(by.sequence(), by.position());
    }

    void register(Name read) {
        if (keys.contains(read)) {
            return;
        }
        Name key = new Name(read.database(), read.number(), read.key().copy());
        if (keys.size() >= KEYS_MAX) {
            Name oldest = keys.iterator().next();
            forget(oldest);
            // Defer the invalidation: the current command may still be rejected, and no push may be sent until that
            // is decided.
            loop.run(() -> invalidate(oldest));
        }
        if (!interests.budget().tryAcquire(key.database(), bytesOf(key.key()))) {
            // The key cannot be tracked, so the client must not cache what it reads now.
            loop.run(() -> invalidate(key));
            return;
        }
        keys.add(key);
        interests.add(key);
        trackingTable.add(key, this);
        if (!node.coverage().covers(routing.current(), database)) {
            // Another node may answer the read, and this node would not see later changes.
            loop.run(() -> changed(key, Writer.NONE));
        }
    }

    /**
     * Invalidates a tracked key. Under NOLOOP the client's own write causes no invalidation, and the key stays tracked.
     */
    void changed(Name key, Writer by) {
        if (!isOwn(by) && keys.contains(key)) {
            forget(key);
            invalidate(key);
        }
    }

    /**
     * Invalidates changed keys that match one of the client's prefixes.
     *
     * @param all the complete key list, for a client that wrote none of them
     */
    void prefixChanged(List<Change> changes, Reply all) {
        if (ownWrites == null) {
            send(all);
            return;
        }
        List<Change> ofOthers =
                changes.stream().filter(change -> !isOwn(change.by())).toList();
        if (!ofOthers.isEmpty()) {
            send(PrefixTable.keysOf(ofOthers));
        }
    }

    /** Invalidates all keys. */
    void allChanged() {
        scriptReads.allChanged();
        forgetAll();
        send(Reply.NIL);
    }

    /** Handles a gap in the changes that this node sees, which may be permanent. */
    void missed() {
        if (options.mode() == Mode.BROADCAST
                && routing.newest().routes().stream()
                        .anyMatch(route -> route.view().stoppedError().isPresent())) {
            // Other nodes answer the client's reads from now on. Like a subscriber, it learns of the gap by being
            // disconnected.
            connection.kill();
        } else {
            allChanged();
        }
    }

    private void forget(Name key) {
        keys.remove(key);
        unregister(key);
    }

    private void unregister(Name key) {
        trackingTable.remove(key, this);
        interests.remove(key);
        interests.budget().release(key.database(), bytesOf(key.key()));
    }

    private void forgetAll() {
        keys.forEach(this::unregister);
        keys.clear();
    }

    private void invalidate(Name key) {
        send(new Reply.Array(List.of(new Reply.Bulk(key.key()))));
    }

    private void send(Reply keyList) {
        if (options.mode() == Mode.OFF) {
            return;
        }
        if (options.redirect() == 0) {
            // As in Redis, a RESP2 client without REDIRECT cannot receive invalidations.
            if (clientState.protocol() > 2) {
                connection.push(new Reply.Push(List.of(INVALIDATE, keyList)));
            }
            return;
        }
        if (node.localClients().invalidate(clientState.databaseId(), options.redirect(), keyList)) {
            return;
        }
        RemoteTarget target = remoteTarget;
        if (target != null && target.id() == options.redirect()) {
            var _ = node.remoteClients()
                    .invalidate(target.node(), database, target.id(), keyList)
                    .whenComplete((isDelivered, failure) -> {
                        if (failure != null) {
                            // The target may be alive with a stale cache, and RESP2 has no other way to signal that.
                            connection.kill();
                        } else if (!isDelivered) {
                            loop.run(() -> targetGone(target));
                        }
                    });
            return;
        }
        redirectBroken();
    }

    /** Records the other node on which the REDIRECT target is connected. */
    public void redirectsTo(String node, long id) {
        remoteTarget = new RemoteTarget(node, id);
    }

    private void targetGone(RemoteTarget target) {
        if (target.id() == options.redirect()) {
            remoteTarget = null;
            redirectBroken();
        }
    }

    private void redirectBroken() {
        setRedirectBroken(true);
        if (clientState.protocol() > 2) {
            connection.push(
                    new Reply.Push(List.of(Reply.Bulk.of("tracking-redir-broken"), Reply.Int.of(options.redirect()))));
        }
    }

    /** Delivers an invalidation that another client has redirected to this one. */
    public void receiveRedirected(Reply keyList) {
        if (clientState.protocol() > 2) {
            connection.push(new Reply.Push(List.of(INVALIDATE, keyList)));
        } else if (clientState.isSubscribed()) {
            connection.push(new Reply.Push(List.of(Reply.Bulk.of("message"), CHANNEL, keyList)));
        }
    }

    /** Restarts tracking after a login to another database, which invalidates everything that the client has cached. */
    public void authenticated(Consumer<Args> permissionCheck) {
        if (options.mode() == Mode.OFF || (clientState.isAuthenticated() && clientState.databaseId() == database)) {
            return;
        }
        Options before = options;
        stop();
        if (clientState.isAuthenticated()) {
            try {
                permissionCheck.accept(TRACKING_COMMAND);
                track(before);
            } catch (CommandException refused) {
                // The client believes that it is tracked, and would cache its reads forever.
                connection.kill();
                return;
            }
            send(Reply.NIL);
        }
    }

    /** Whether the client is told of keys that it has not read. */
    public boolean showsKeyNames() {
        return options.mode() == Mode.BROADCAST;
    }

    /** Ends tracking, because the connection has closed or the client has turned it off. */
    public void stop() {
        if (options.mode() == Mode.OFF) {
            return;
        }
        scriptReads.close();
        forgetAll();
        forgetOwnWrites();
        for (Bytes prefix : options.prefixes()) {
            trackingTable.prefixes().remove(database, prefix, this);
            interests.remove(database);
        }
        interests.budget().release(database, bytesOf(options.prefixes()));
        trackingTable.remove(this);
        if (isLink) {
            interests.unregisterLink(database);
        } else {
            interests.unregister(database);
        }
        options = Options.OFF;
        cachingCommandsLeft = 0;
        setRedirectBroken(false);
    }
}
