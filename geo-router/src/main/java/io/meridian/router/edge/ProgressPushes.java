// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.edge.protocol.Progress;
import io.meridian.router.session.SessionParts;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one cache link's {@link Progress}, behind the invalidations that it covers. It reads only indexes, so it does
 * not wake the database. Confined to the event loop.
 */
final class ProgressPushes {
    /** A replica learns its own staleness this often. */
    static final long INTERVAL_MILLIS = 100;

    /**
     * Limit (links): Progress pushes | One in {SOON_MILLIS} per link; about {CacheLinks.PUSHES_PER_MILLI * 1000} a
     * second for one database's writes | They cover more writes each
     *
     * <p>Collects the writes and fills that ask for a push.
     */
    private static final long SOON_MILLIS = 1;

    /** Limit (links): Link without a request | {SILENCE_NANOS_MAX} | It gets no progress until its next request */
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final EdgeContext node;
    private final SessionParts parts;
    private final NodeContext context;
    private final Loop loop;
    private final BooleanSupplier renewCredential;
    // The position in the last push, or at the start; and the one that is about to be pushed.
    private DatabasePosition pushed;
    private @Nullable DatabasePosition upcoming;
    private long ping;
    private long pingNanos;
    private long heardNanos;
    // Null while the edge is silent.
    private @Nullable Future<?> timer;
    private boolean isDueSoon;
    private boolean isClosed;

    /** @param renewCredential returns whether the link's credential still grants the same */
    ProgressPushes(EdgeContext node, SessionParts parts, BooleanSupplier renewCredential) {
        this.node = node;
        this.parts = parts;
        this.context = parts.client().node();
        this.loop = parts.client().loop();
        this.renewCredential = renewCredential;
        this.pingNanos = context.nanos();
        this.heardNanos = pingNanos;
        this.pushed = position();
    }

    DatabasePosition position() {
        return DatabasePosition.of(
                parts.client().clientState().databaseId(), context.self(), parts.routing(), node.routeTable());
    }

    /** The highest index of a group that the edge may take as the progress when it gets the next reply. */
    long promisedIndex(String group) {
        return Math.max(pushed.indexOf(group), upcoming == null ? 0 : upcoming.indexOf(group));
    }

    void ping(long id) {
        ping = id;
        pingNanos = context.nanos();
    }

    void heardFromEdge() {
        heardNanos = context.nanos();
        if (timer == null) {
            pushSoon();
        }
    }

    void pushSoonFromAnyThread() {
        loop.run(this::pushSoon);
    }

    void pushSoon() {
        if (!isDueSoon && !isClosed) {
            isDueSoon = true;
            cancelTimer();
            timer = loop.scheduleCancellable(this::measure, SOON_MILLIS);
        }
    }

    private void measure() {
        isDueSoon = false;
        timer = null;
        long nowNanos = context.nanos();
        if (nowNanos - heardNanos > SILENCE_NANOS_MAX) {
            return;
        }
        timer = loop.scheduleCancellable(this::measure, INTERVAL_MILLIS);
        // Unasked, an upstream reports only once a second.
        parts.routing()
                .newest()
                .routes()
                .forEach(route -> route.remote().ifPresent(remote -> remote.refresh(INTERVAL_MILLIS / 2)));
        DatabasePosition now = position();
        if (upcoming != null || !now.isSettled()) {
            pushSoon();
            return;
        }
        upcoming = now;
        long echoed = ping;
        long sincePingMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - pingNanos);
        // The first task runs behind the changes up to this position, which are in the loop's queue by now. The second
        // runs behind the invalidations that tracking has deferred until then, for keys that it stopped tracking.
        loop.run(() -> loop.run(() -> push(now, echoed, sincePingMillis)));
    }

    private void push(DatabasePosition position, long echoed, long sincePingMillis) {
        upcoming = null;
        if (isClosed || !renewCredential.getAsBoolean()) {
            return;
        }
        if (!position.continues(pushed)) {
            // Tracking hears of a move or of another replica slightly after their indexes have become visible.
            parts.tracking().moved();
        }
        pushed = position;
        Progress progress = new Progress(
                node.tokens().write(position.token()),
                position.stalenessMillis(),
                echoed,
                sincePingMillis,
                parts.quota().commandsAllowed());
        parts.client().connection().push(progress.toPush());
    }

    void close() {
        isClosed = true;
        cancelTimer();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
