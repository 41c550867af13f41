// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.common.ByteBudget;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.link.Credential;
import io.meridian.edge.origin.LinkDialer;
import io.meridian.edge.origin.Origins;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.time.NodeClock;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An edge's cache of replies. Each entry belongs to one credential, whose link to an origin fills and invalidates it.
 * Whenever a limit is reached, reads bypass the cache instead of waiting or failing. Safe for any thread.
 */
public final class EdgeCache implements AutoCloseable {
    /**
     * Limit (edge-cache): Cache links | {LINKS_MAX}; {Databases.LINKS_MAX} per database; credentials of
     * {LoginLimits.CREDENTIAL_BYTES_MAX} | Further credentials pass through. No link is closed for them
     */
    private static final int LINKS_MAX = 4_096;

    private static final long WAITING_BYTES_MAX = 16 << 20;

    private final CacheContext context;
    private final EventLoopGroup loops;
    private final LoginLimits logins;
    private final Revocations revocations;
    private final Map<Credential, CredentialCache> credentials = new ConcurrentHashMap<>();
    private boolean isClosed;

    public EdgeCache(
            Origins origins, EdgeSettings settings, EdgeCounters counters, EventLoopGroup loops, NodeClock clock) {
        this(origins, settings, counters, loops, () -> TimeUnit.NANOSECONDS.toMillis(clock.nanos()));
    }

    EdgeCache(
            LinkDialer dialer,
            EdgeSettings settings,
            EdgeCounters counters,
            EventLoopGroup loops,
            LongSupplier clockMillis) {
        Databases databases = new Databases();
        EntryStore store = new EntryStore(settings.cacheBytes(), databases, counters, clockMillis);
        this.context = new CacheContext(
                settings, counters, dialer, clockMillis, databases, store, new ByteBudget(WAITING_BYTES_MAX));
        this.loops = loops;
        this.logins = new LoginLimits(clockMillis);
        this.revocations = new Revocations(context, logins, this::cacheOf);
        counters.observe(EdgeGauge.CACHE_BYTES, store::bytes);
        counters.observe(EdgeGauge.CACHE_ENTRIES, store::count);
        counters.observe(EdgeGauge.LINKS, credentials::size);
    }

    /** Whether the reply to a command line may be cached. */
    public static boolean isCacheable(Args line) {
        return ReadKey.cacheableCommand(line) != null;
    }

    /**
     * Serves a read from the cache, or by filling it. Reads that are in flight together are not ordered.
     *
     * @return never fails. For a hit it is already complete; otherwise it may complete on any thread
     */
    public CompletableFuture<ReadResult> read(ReadRequest request) {
        Command command = ReadKey.cacheableCommand(request.line());
        if (command == null || (request.level() != null && request.level().needsReadIndex())) {
            return CompletableFuture.completedFuture(ReadResult.BYPASS);
        }
        CredentialCache cache = cacheOf(request.credential(), request.client());
        return cache == null ? CompletableFuture.completedFuture(context.withoutLink()) : cache.read(request, command);
    }

    public Revocations revocations() {
        return revocations;
    }

    /** Whether an entry could serve a read now. It does not count as a hit. */
    public boolean isCached(ReadRequest request) {
        Command command = ReadKey.cacheableCommand(request.line());
        CredentialCache cache = credentials.get(request.credential());
        return command != null && cache != null && cache.isCached(request, command);
    }

    /** Whether an origin has accepted a credential, and this client may read what is cached for it. */
    public boolean knows(Credential credential, InetAddress client, List<String> hosts) {
        CredentialCache cache = credentials.get(credential);
        return cache != null && cache.admits(client, hosts);
    }

    /**
     * Invalidates a write's keys for all credentials of its database, fills in flight included. Call it when the
     * write's reply arrives, before the client gets it.
     */
    public void wrote(int databaseId, WrittenKeys keys) {
        context.databases().wrote(databaseId, keys);
    }

    /**
     * Like {@link #wrote(int, WrittenKeys)}, for a write whose database is unknown. If the credential has no link
     * that tells it, the write is left to the origin's invalidations.
     */
    public void wroteToUnknownDatabase(Credential credential, WrittenKeys keys) {
        CredentialCache cache = credentials.get(credential);
        if (cache != null) {
            cache.wrote(keys);
        }
    }

    private @Nullable CredentialCache cacheOf(Credential credential, InetAddress client) {
        CredentialCache known = credentials.get(credential);
        return known != null || !context.dialer().isAvailable() ? known : open(credential, client);
    }

    private synchronized @Nullable CredentialCache open(Credential credential, InetAddress client) {
        CredentialCache known = credentials.get(credential);
        if (known != null || isClosed || credentials.size() >= LINKS_MAX) {
            return known;
        }
        LoginLimits.Attempt login = logins.begin(credential, client).orElse(null);
        if (login == null) {
            return null;
        }
        CredentialCache cache = new CredentialCache(context, credential, loops.next(), login, this::closed);
        credentials.put(credential, cache);
        cache.start();
        return cache;
    }

    private void closed(Credential credential, boolean isRefused, Reply.@Nullable Failure unauthorized) {
        if (isRefused) {
            logins.refuse(credential, unauthorized);
        }
        credentials.remove(credential);
    }

    /** Reports the last hits, and closes all links. Must not be called on an event loop. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        credentials.values().stream().map(CredentialCache::stop).toList().forEach(Future::awaitUninterruptibly);
    }
}
