// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.cache.ReadResult.Served;
import io.meridian.edge.cache.ReadResult.Source;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.Freshness;
import io.meridian.edge.link.HitMeter;
import io.meridian.edge.link.LinkProgress;
import io.meridian.edge.link.OriginRead;
import io.meridian.engine.Bytes;
import io.meridian.metadata.Consistency;
import io.meridian.router.edge.protocol.LinkGrant;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What one connection of a link has told the edge: its grant, entries and progress. It outlives the connection during
 * an outage. Safe for any thread, and reads take no lock.
 */
final class LinkState {
    /** How long a credential is trusted without renewal while an origin is reachable. The promise is ten seconds. */
    private static final long RENEWAL_MILLIS = 8_000;

    /** The staleness that any {@code max-age} accepts from a working link, because {@code Age} is then 0. */
    private static final long AGE_ZERO_MILLIS = 999;

    private static final LinkProgress UNCONFIRMED = LinkProgress.empty(0);

    private final CacheContext context;
    private final Executor loop;
    private final LinkGrant grant;
    private final DatabaseShare share;
    private final HitMeter meter;
    private final long maxStaleMillis;
    private volatile KeyIndex index;
    private volatile LinkProgress linkProgress;
    private volatile boolean isConnected = true;
    /** The last renewal of the credential after the connection was lost. */
    private volatile long renewedAtMillis = Long.MIN_VALUE;

    LinkState(
            CacheContext context,
            Executor loop,
            LinkGrant grant,
            DatabaseShare share,
            HitMeter meter,
            LinkProgress linkProgress) {
        this.context = context;
        this.loop = loop;
        this.grant = grant;
        this.share = share;
        this.meter = meter;
        this.maxStaleMillis = context.settings().maxStale().toMillis();
        this.index = new KeyIndex(share);
        this.linkProgress = linkProgress;
    }

    KeyIndex index() {
        return index;
    }

    boolean isConnected() {
        return isConnected;
    }

    /** The result of a read if it needs no origin, and otherwise null. */
    @Nullable
    ReadResult lookUp(ReadRequest request, ReadKey key) {
        Consistency level = LevelRules.levelOf(request, grant);
        if (level.needsReadIndex() || !grant.admits(request.client(), request.hosts())) {
            return ReadResult.BYPASS;
        }
        Entry entry = context.store().get(key);
        Served hit = entry == null ? null : serveStored(entry, request, level);
        if (hit != null) {
            return hit;
        }
        if (!isConnected) {
            return context.withoutLink();
        }
        boolean isFillInVain = LevelRules.isOriginUnfit(linkProgress, level, request.position())
                || context.store().isOversized(key);
        return isFillInVain ? ReadResult.BYPASS : null;
    }

    private @Nullable Served serveStored(Entry entry, ReadRequest request, Consistency level) {
        // Invalidations precede their progress, so an entry that is valid after this line is valid up to it.
        LinkProgress mark = linkProgress;
        long now = context.nowMillis();
        if (!isUsable(entry, now) || !isTrusted(mark, now)) {
            return null;
        }
        long stalenessMillis = LevelRules.stalenessOf(entry.read(), mark, now);
        boolean isCurrent = isConnected && stalenessMillis <= Freshness.CURRENT_MILLIS;
        long maxAgeMillis = Math.min(request.maxAgeMillis(), maxStaleMillis);
        if (stalenessMillis > (isCurrent ? Math.max(maxAgeMillis, AGE_ZERO_MILLIS) : maxAgeMillis)) {
            return null;
        }
        entry.markHit();
        Source source = isCurrent ? Source.HIT : Source.STALE;
        return LevelRules.serve(entry.read(), mark, level, request.position(), now, source, meter);
    }

    private boolean isUsable(Entry entry, long nowMillis) {
        return entry.index().equals(index)
                && entry.isValid()
                && nowMillis < entry.read().expiresAtMillis();
    }

    private boolean isTrusted(LinkProgress mark, long nowMillis) {
        return nowMillis - Math.max(mark.freshness().atMillis(), renewedAtMillis) <= RENEWAL_MILLIS
                || !context.dialer().isAvailable();
    }

    /** Whether a read has an entry that only lacks a later progress. */
    boolean lacksOnlyProgress(ReadRequest request, ReadKey key) {
        Entry entry = context.store().get(key);
        return entry != null
                && isUsable(entry, context.nowMillis())
                && !linkProgress.position().covers(request.position());
    }

    /**
     * Serves a read from the fill that it has waited for; null if that does not meet its level.
     *
     * @param isOwnFill whether this read has sent the fill, which the origin has counted as one read
     */
    @Nullable
    Served serveFilled(Entry entry, ReadRequest request, long beganAtMillis, boolean isOwnFill) {
        LinkProgress mark = linkProgress;
        OriginRead read = entry.read();
        return LevelRules.serve(
                read,
                entry.isValid() ? mark : UNCONFIRMED,
                LevelRules.levelOf(request, grant),
                request.position(),
                beganAtMillis,
                Source.MISS,
                isOwnFill ? null : meter);
    }

    /** Whether a client with this link's credential could be served from its entries. */
    boolean admits(InetAddress client, List<String> hosts) {
        return grant.admits(client, hosts) && isTrusted(linkProgress, context.nowMillis()) && !isTooStale();
    }

    /** Whether the connection has been lost for so long that no request may use an entry. */
    boolean isTooStale() {
        return !isConnected && context.nowMillis() - linkProgress.freshness().atMillis() > maxStaleMillis;
    }

    void progressed(LinkProgress mark) {
        linkProgress = mark;
    }

    void renewed(long atMillis) {
        renewedAtMillis = atMillis;
    }

    void disconnected() {
        isConnected = false;
    }

    int databaseId() {
        return grant.databaseId();
    }

    void invalidate(Bytes key) {
        free(index.invalidate(key));
    }

    void invalidateAll() {
        Collection<Entry> dropped;
        synchronized (this) {
            dropped = index.close();
            index = new KeyIndex(share);
        }
        free(dropped);
    }

    private void free(Collection<Entry> invalidated) {
        if (!invalidated.isEmpty()) {
            context.counters().add(EdgeEvent.INVALIDATION, invalidated.size());
            context.store().free(invalidated.iterator(), loop);
        }
    }

    /** Drops all entries for good. */
    void close() {
        isConnected = false;
        context.store().free(index.close().iterator(), loop);
        context.databases().leave(grant.databaseId(), this);
    }
}
