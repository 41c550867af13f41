// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.cache.ReadResult.Served;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.Link;
import io.meridian.edge.link.OriginRead;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one credential that wait for its link: for the login, a fill, or a later progress. Equal reads share a
 * fill, and each then checks its own level. Confined to the link's loop.
 */
final class Misses {
    /** An origin sends progress right after a fill, or a write through an edge, so a longer wait would rarely help. */
    static final long PROGRESS_WAIT_MILLIS = 20;

    private static final int FILLS_MAX = 2;

    /** A waiting read. */
    static final class Miss {
        private final ReadRequest request;
        private final ReadKey key;
        private final long beganAtMillis;
        private final CompletableFuture<ReadResult> result;
        /** The fill that it last waited for, once that has been answered. */
        private @Nullable Entry filled;

        private boolean hasSentFill;
        private int fills;
        private int progressWaits;

        Miss(ReadRequest request, ReadKey key, long beganAtMillis, CompletableFuture<ReadResult> result) {
            this.request = request;
            this.key = key;
            this.beganAtMillis = beganAtMillis;
            this.result = result;
        }
    }

    private final CacheContext context;
    private final EventLoop loop;
    private final Link link;
    /** All waiting reads. */
    private final Set<Miss> waiting = new LinkedHashSet<>();

    private final Set<Miss> awaitingProgress = new LinkedHashSet<>();
    /** The latest fill in flight for each read. */
    private final Map<ReadKey, PendingFill> fills = new HashMap<>();
    /** Null until the first login. */
    private @Nullable LinkState state;

    private boolean isClosed;

    Misses(CacheContext context, EventLoop loop, Link link) {
        this.context = context;
        this.loop = loop;
        this.link = link;
    }

    void add(Miss miss) {
        waiting.add(miss);
        if (isClosed) {
            finish(miss, context.withoutLink());
        } else if (state != null) {
            attempt(state, miss);
        }
    }

    /** Starts all reads again, because the connection has been opened, replaced or lost. */
    void restart(LinkState now) {
        state = now;
        awaitingProgress.clear();
        fills.clear();
        for (Miss miss : List.copyOf(waiting)) {
            miss.filled = null;
            miss.hasSentFill = false;
            attempt(now, miss);
        }
    }

    void close() {
        isClosed = true;
        awaitingProgress.clear();
        fills.clear();
        List.copyOf(waiting).forEach(miss -> finish(miss, context.withoutLink()));
    }

    private void attempt(LinkState now, Miss miss) {
        if (tryWithoutFill(now, miss)) {
            return;
        }
        if (miss.progressWaits == 0 && now.lacksOnlyProgress(miss.request, miss.key)) {
            awaitProgress(now, miss);
        } else {
            fill(now, miss);
        }
    }

    private boolean tryWithoutFill(LinkState now, Miss miss) {
        ReadResult known = now.lookUp(miss.request, miss.key);
        if (known != null) {
            finish(miss, known);
        }
        return known != null;
    }

    private void fill(LinkState now, Miss miss) {
        // A shared fill may predate this read, so try once more. A fill sent after the read began cannot.
        if (miss.hasSentFill || miss.fills++ == FILLS_MAX) {
            finish(miss, ReadResult.BYPASS);
            return;
        }
        miss.filled = null;
        PendingFill shared = fills.get(miss.key);
        if (shared != null && shared.entry.isValid()) {
            context.counters().count(EdgeEvent.SHARED_MISS);
            shared.misses.add(miss);
            return;
        }
        PendingFill own = new PendingFill(now, new Entry(miss.key, ReadKey.keysOf(miss.request.line()), now.index()));
        own.entry.index().add(own.entry);
        own.misses.add(miss);
        fills.put(miss.key, own);
        miss.hasSentFill = true;
        link.read(miss.request.database(), miss.request.line(), own);
    }

    private boolean tryFilled(LinkState now, Miss miss, Entry entry) {
        if (!miss.hasSentFill && miss.beganAtMillis >= entry.read().expiresAtMillis()) {
            return false;
        }
        Served served = now.serveFilled(entry, miss.request, miss.beganAtMillis, miss.hasSentFill);
        if (served != null) {
            finish(miss, served);
        }
        return served != null;
    }

    private void awaitProgress(LinkState now, Miss miss) {
        awaitingProgress.add(miss);
        int wait = ++miss.progressWaits;
        Runnable timeout = () -> {
            if (wait == miss.progressWaits && awaitingProgress.remove(miss)) {
                fill(now, miss);
            }
        };
        var _ = loop.schedule(timeout, PROGRESS_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    void progressed(LinkState now) {
        for (Miss miss : List.copyOf(awaitingProgress)) {
            Entry filled = miss.filled;
            if (filled == null ? tryWithoutFill(now, miss) : tryFilled(now, miss, filled)) {
                awaitingProgress.remove(miss);
            }
        }
    }

    private void finish(Miss miss, ReadResult result) {
        waiting.remove(miss);
        miss.result.complete(result);
    }

    /** A read that has been sent to the origin, and the misses that wait for it. */
    private final class PendingFill implements Link.ReadListener {
        private final LinkState sentOn;
        private final Entry entry;
        private final List<Miss> misses = new ArrayList<>(1);

        PendingFill(LinkState sentOn, Entry entry) {
            this.sentOn = sentOn;
            this.entry = entry;
        }

        @Override
        public void read(OriginRead read) {
            fills.remove(entry.key(), this);
            entry.fill(read);
            if (context.nowMillis() < read.expiresAtMillis()) {
                context.store().put(entry);
            } else {
                entry.index().remove(entry);
            }
            for (Miss miss : misses) {
                if (tryFilled(sentOn, miss, entry)) {
                    continue;
                }
                if (entry.isValid()) {
                    miss.filled = entry;
                    awaitProgress(sentOn, miss);
                } else {
                    fill(sentOn, miss);
                }
            }
        }

        @Override
        public void refused() {
            fills.remove(entry.key(), this);
            entry.index().remove(entry);
            misses.forEach(miss -> finish(miss, ReadResult.BYPASS));
        }

        @Override
        public void tooLarge() {
            context.store().markOversized(entry.key());
            refused();
        }
    }
}
