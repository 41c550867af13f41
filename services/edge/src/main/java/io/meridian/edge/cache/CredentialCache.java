// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.common.ByteBudget;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.Credential;
import io.meridian.edge.link.Link;
import io.meridian.edge.link.LinkProgress;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.router.edge.protocol.LinkGrant;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One credential's part of the cache, from its first read until it is idle, refused or reset. Safe for any thread; the
 * link's events and all waiting happen on its loop.
 *
 * <p>Limit (edge-cache): Cached keys of one credential | {TrackedKeys.KEYS_MAX}, as for {@code CLIENT TRACKING} | The
 * origin invalidates the oldest
 */
final class CredentialCache {
    static final long IDLE_MILLIS = 120_000;

    /**
     * Limit (edge-cache): Reads that wait for an origin | {WAITING_BYTES_MAX} per credential, or about 2,500 reads;
     * {EdgeCache.WAITING_BYTES_MAX} in all | They pass through
     */
    private static final long WAITING_BYTES_MAX = 2 << 20;
    /** The heap overhead of a waiting read and its fill. */
    private static final int MISS_BYTES = 512;

    /** Learns how the cache of a credential ends. */
    interface Owner {
        /** The cache has closed. The error is given if an origin has refused the credential itself. */
        void closed(Credential credential, boolean isRefused, Reply.@Nullable Failure unauthorized);
    }

    private final CacheContext context;
    private final Credential credential;
    private final EventLoop loop;
    private final LoginLimits.Attempt firstLogin;
    private final Owner owner;
    private final Link link;
    private final Misses misses;
    private final ByteBudget waiting = new ByteBudget(WAITING_BYTES_MAX);
    /** Null before the first login, and after closing. */
    private volatile @Nullable LinkState state;

    private volatile boolean wasUsed;
    private long idleMillis;
    private @Nullable Future<?> ticking;
    private boolean isClosed;
    private Reply.@Nullable Failure unauthorized;

    CredentialCache(
            CacheContext context, Credential credential, EventLoop loop, LoginLimits.Attempt firstLogin, Owner owner) {
        this.context = context;
        this.credential = credential;
        this.loop = loop;
        this.firstLogin = firstLogin;
        this.owner = owner;
        this.link = new Link(
                credential, context.dialer(), loop, context.clockMillis(), context.settings(), new LinkEvents());
        this.misses = new Misses(context, loop, link);
    }

    void start() {
        loop.execute(() -> {
            ticking =
                    loop.scheduleWithFixedDelay(this::tick, Link.TICK_MILLIS, Link.TICK_MILLIS, TimeUnit.MILLISECONDS);
            link.open();
        });
    }

    CompletableFuture<ReadResult> read(ReadRequest request, Command command) {
        markUsed();
        if (link.revocation() != null) {
            return CompletableFuture.completedFuture(context.withoutLink());
        }
        ReadKey key = ReadKey.of(this, request, command);
        LinkState now = state;
        ReadResult known = now == null ? null : now.lookUp(request, key);
        return known == null ? miss(request, key) : CompletableFuture.completedFuture(known);
    }

    private CompletableFuture<ReadResult> miss(ReadRequest request, ReadKey key) {
        long bytes =
                MISS_BYTES + request.line().heapBytes() + request.position().heapBytes();
        if (!waiting.tryAcquire(bytes)) {
            return CompletableFuture.completedFuture(ReadResult.BYPASS);
        }
        if (!context.waiting().tryAcquire(bytes)) {
            waiting.release(bytes);
            return CompletableFuture.completedFuture(ReadResult.BYPASS);
        }
        CompletableFuture<ReadResult> result = new CompletableFuture<>();
        var _ = result.whenComplete((_, _) -> {
            waiting.release(bytes);
            context.waiting().release(bytes);
        });
        Misses.Miss miss = new Misses.Miss(request.retained(), key, context.nowMillis(), result);
        try {
            loop.execute(() -> misses.add(miss));
        } catch (RejectedExecutionException stopping) {
            result.complete(ReadResult.BYPASS);
        }
        return result;
    }

    boolean isCached(ReadRequest request, Command command) {
        LinkState now = state;
        return now != null && now.lookUp(request, ReadKey.of(this, request, command)) instanceof ReadResult.Served;
    }

    boolean admits(InetAddress client, List<String> hosts) {
        LinkState now = state;
        return now != null && link.revocation() == null && now.admits(client, hosts);
    }

    /** See {@link Link#revocation}. Asking keeps the link open. */
    Reply.@Nullable Failure revocation() {
        markUsed();
        return link.revocation();
    }

    void wrote(WrittenKeys keys) {
        LinkState now = state;
        if (now != null) {
            context.databases().wrote(now.databaseId(), keys);
        }
    }

    private void markUsed() {
        // Reading first keeps the cache line shared between the threads that serve hits.
        if (!wasUsed) {
            wasUsed = true;
        }
    }

    private void tick() {
        idleMillis = wasUsed ? 0 : idleMillis + Link.TICK_MILLIS;
        wasUsed = false;
        LinkState now = state;
        // During an outage nothing could refill the entries, so they are kept as long as they can be served.
        boolean isIdle = idleMillis >= IDLE_MILLIS && context.dialer().isAvailable();
        // Only the link remembers a revocation.
        if ((isIdle && link.revocation() == null) || (now != null && now.isTooStale())) {
            close(false);
        } else {
            link.tick();
        }
    }

    /** Closes the link and drops the entries, soon. */
    Future<?> stop() {
        return loop.submit(() -> close(false));
    }

    private void close(boolean isRefused) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (ticking != null) {
            ticking.cancel(false);
        }
        dropEntries();
        state = null;
        firstLogin.end(false);
        link.close();
        owner.closed(credential, isRefused, unauthorized);
        misses.close();
    }

    private void dropEntries() {
        LinkState old = state;
        if (old != null) {
            old.close();
        }
    }

    private final class LinkEvents implements Link.Listener {
        @Override
        public void opened(LinkGrant grant, LinkProgress linkProgress) {
            countReset();
            dropEntries();
            LinkState next = context.databases()
                    .join(
                            grant.databaseId(),
                            share -> new LinkState(context, loop, grant, share, link.meter(), linkProgress))
                    .orElse(null);
            state = next;
            if (next == null) {
                close(true);
            } else {
                firstLogin.end(true);
                misses.restart(next);
            }
        }

        @Override
        public void invalidated(Bytes key) {
            Objects.requireNonNull(state).invalidate(key);
        }

        @Override
        public void invalidatedAll() {
            Objects.requireNonNull(state).invalidateAll();
        }

        @Override
        public void progressed(LinkProgress linkProgress) {
            LinkState now = state;
            if (now != null) {
                now.progressed(linkProgress);
                misses.progressed(now);
            }
        }

        @Override
        public void renewed(long atMillis) {
            Objects.requireNonNull(state).renewed(atMillis);
        }

        @Override
        public void interrupted() {
            LinkState now = state;
            if (now == null) {
                close(false);
            } else {
                now.disconnected();
                misses.restart(now);
            }
        }

        @Override
        public void refused(Reply.@Nullable Failure error) {
            unauthorized = error;
            countReset();
            close(true);
        }

        @Override
        public void revoked() {
            invalidatedAll();
        }

        @Override
        public void reset() {
            countReset();
            close(false);
        }

        private void countReset() {
            if (state != null) {
                context.counters().count(EdgeEvent.LINK_RESET);
            }
        }
    }
}
