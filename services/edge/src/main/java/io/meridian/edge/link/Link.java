// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.origin.LinkDialer;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.router.edge.protocol.LinkGrant;
import io.meridian.router.edge.protocol.Progress;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One credential's link to the origins. It reconnects by itself, and moves to another origin if its own is stale or no
 * longer preferred. Confined to its event loop.
 *
 * <p>A move opens the new connection first, and keeps the old one unless the new origin is current. So if all origins
 * are cut off from the home region, the cache's entries survive.
 *
 * <p>A connection that replaces a lost or stale one is a <em>standby</em> until its origin has been current since then.
 * It only renews the credential, and the listener keeps its entries. An origin whose leader has just died still looks
 * current for a moment, so low staleness alone is not enough.
 *
 * <p>An origin without a replica of the database may be unable to check the credential. If no origin can, the entries
 * are kept as if none answered.
 *
 * <p>A stale origin keeps renewing a credential whose revocation it has not heard of. So the search for a current
 * origin also finds out whether the credential is {@linkplain #revocation revoked}.
 */
public final class Link {
    /** How often {@link #tick} must be called. */
    public static final long TICK_MILLIS = 1_000;

    private static final int TICKS_BETWEEN_MOVES = 5;
    private static final Set<String> UNAUTHORIZED = Set.of("WRONGPASS", "NOAUTH");
    private static final Reply INVALIDATE = Reply.Bulk.of("invalidate");

    /** Receives a link's events in the origin's order. */
    public interface Listener {
        /** A new connection is up. It knows nothing of earlier reads, and those in flight will not be answered. */
        void opened(LinkGrant grant, LinkProgress linkProgress);

        /** A key has changed in some numbered database. */
        void invalidated(Bytes key);

        void invalidatedAll();

        void progressed(LinkProgress linkProgress);

        /** At this time a standby's origin accepted the credential, or none could check it. Reads cannot be sent. */
        void renewed(long atMillis);

        /** There is no connection, and reads in flight will not be answered. The link keeps trying. */
        void interrupted();

        /**
         * An origin has refused the login. The link is closed.
         *
         * @param unauthorized the origin's error, if the credential was the reason
         */
        void refused(Reply.@Nullable Failure unauthorized);

        /** The link's origin is stale, and another one has refused the credential. The link stays open. */
        void revoked();

        /** The credential, its rights or its database have changed. The link is closed. */
        void reset();
    }

    /** Receives the outcome of one read. */
    public interface ReadListener {
        void read(OriginRead read);

        /** The origin replied with an error. */
        void refused();

        void tooLarge();
    }

    private final Credential credential;
    private final LinkDialer dialer;
    private final EventLoop loop;
    private final LongSupplier clockMillis;
    private final long silentTicksMax;
    private final int otherOrigins;
    private final Listener listener;
    private final HitMeter meter = new HitMeter();
    private final LinkConnection.Owner events = new Events();

    private @Nullable LinkConnection current;
    private LinkProgress linkProgress = LinkProgress.empty(0);
    /** The connection that is logging in, or that waits for its first progress to replace the current one. */
    private @Nullable LinkConnection candidate;

    private @Nullable LinkGrant candidateGrant;
    /** The grant of the last {@link Listener#opened}. */
    private @Nullable LinkGrant openedGrant;
    /** The current connection's grant while it is a standby; otherwise null. */
    private @Nullable LinkGrant standbyGrant;

    private long interruptedAtMillis;
    private boolean isDialing;
    private boolean isClosed;
    private int ticksSinceDial;
    private int ticksUntilSearch;
    private @Nullable Search search;
    private volatile Reply.@Nullable Failure revocation;

    /** One round of logins at the other origins, one after another. */
    private static final class Search {
        /** A connection to the origin that needs no further login. */
        private final Channel asked;

        private final long beganAtMillis;
        private int attempts;
        private boolean wasRefused;

        Search(Channel asked, long beganAtMillis) {
            this.asked = asked;
            this.beganAtMillis = beganAtMillis;
        }
    }

    /** @param clockMillis a monotonic clock */
    public Link(
            Credential credential,
            LinkDialer dialer,
            EventLoop loop,
            LongSupplier clockMillis,
            EdgeSettings settings,
            Listener listener) {
        this.credential = credential;
        this.dialer = dialer;
        this.loop = loop;
        this.clockMillis = clockMillis;
        this.silentTicksMax = Math.ceilDiv(settings.originTimeout().toMillis(), TICK_MILLIS);
        this.otherOrigins = Math.max(1, settings.origins().size() - 1);
        this.listener = listener;
    }

    public HitMeter meter() {
        return meter;
    }

    /**
     * The error with which another origin refuses the credential while the link's own is stale; otherwise null. Safe
     * for any thread.
     */
    public Reply.@Nullable Failure revocation() {
        return revocation;
    }

    public void open() {
        connect(dialer.dial(loop));
    }

    /** Sends a read. The link must be up. */
    public void read(int number, Args line, ReadListener outcome) {
        Objects.requireNonNull(current).read(number, line, outcome);
    }

    public void tick() {
        ticksSinceDial++;
        ticksUntilSearch = Math.max(0, ticksUntilSearch - 1);
        if (candidate != null) {
            candidate.tick(silentTicksMax);
        }
        if (current != null) {
            current.tick(silentTicksMax);
        }
        boolean mayDial = !isClosed && !isDialing && candidate == null && dialer.isAvailable();
        LinkConnection connection = current;
        if (connection == null || standbyGrant != null) {
            meter.repeatAllowance();
        }
        if (connection == null) {
            if (mayDial) {
                open();
            }
            return;
        }
        connection.ping();
        reportHits();
        if (mayDial) {
            moveIfWorthwhile(connection);
        }
    }

    private void moveIfWorthwhile(LinkConnection connection) {
        if (isCurrent(linkProgress)) {
            if (ticksSinceDial >= TICKS_BETWEEN_MOVES && !dialer.isPreferred(connection.channel())) {
                open();
            }
        } else if (ticksUntilSearch == 0) {
            ticksUntilSearch = TICKS_BETWEEN_MOVES;
            search = new Search(connection.channel(), clockMillis.getAsLong());
            continueSearch();
        }
    }

    private void continueSearch() {
        Search round = search;
        if (round == null || isClosed || (current != null && isCurrent(linkProgress))) {
            search = null;
        } else if (round.attempts < otherOrigins) {
            connect(dialer.dialOther(loop, round.asked, round.attempts++));
        } else if (current == null) {
            search = null;
            listener.renewed(round.beganAtMillis);
        } else {
            search = null;
            // An origin also refuses a credential that is too new for it, and that must not last.
            revocation = round.wasRefused ? revocation : null;
        }
    }

    private boolean isCurrent(LinkProgress mark) {
        return mark.freshness().stalenessAt(clockMillis.getAsLong()) <= Freshness.CURRENT_MILLIS;
    }

    private void connect(Future<Channel> dialed) {
        isDialing = true;
        ticksSinceDial = 0;
        var _ = dialed.addListener(_ -> {
            isDialing = false;
            if (!dialed.isSuccess()) {
                candidateFailed();
            } else if (isClosed) {
                var _ = dialed.getNow().close();
            } else {
                logIn(dialed.getNow());
            }
        });
    }

    private void logIn(Channel channel) {
        LinkConnection connection = new LinkConnection(channel, loop, clockMillis, events);
        candidate = connection;
        channel.pipeline().addLast(connection);
        connection.send(credential.linkRequest(), reply -> {
            if (reply instanceof Reply.Failure refusal) {
                loginRefused(connection, refusal);
            } else if (current == null) {
                promote(connection, LinkGrant.of(reply));
            } else {
                candidateGrant = LinkGrant.of(reply);
            }
        });
    }

    private void loginRefused(LinkConnection connection, Reply.Failure refusal) {
        if (current == null && openedGrant != null && refusal.kind() == FailureKind.LOADING) {
            if (search == null) {
                search = new Search(connection.channel(), clockMillis.getAsLong());
            }
            candidateFailed();
            return;
        }
        boolean isUnauthorized = UNAUTHORIZED.contains(refusal.code());
        if (current == null) {
            close();
            listener.refused(isUnauthorized ? refusal : null);
            return;
        }
        if (search != null && isUnauthorized && !isCurrent(linkProgress)) {
            search.wasRefused = true;
            revocation = refusal;
            listener.revoked();
        }
        candidateFailed();
    }

    private void promote(LinkConnection connection, LinkGrant grant) {
        boolean isSeamless = current != null && standbyGrant == null && isCurrent(linkProgress);
        if (current != null && !isSeamless) {
            interrupt();
        }
        closeCurrent();
        current = connection;
        search = null;
        candidate = null;
        candidateGrant = null;
        linkProgress = LinkProgress.empty(connection.openedAtMillis());
        if (!isSeamless && openedGrant != null && openedGrant.grantsSameAs(grant)) {
            standbyGrant = grant;
            listener.renewed(connection.openedAtMillis());
        } else {
            beginServing(grant);
        }
    }

    private void interrupt() {
        interruptedAtMillis = clockMillis.getAsLong();
        listener.interrupted();
    }

    private boolean wasCurrentSinceInterruption() {
        long now = clockMillis.getAsLong();
        return linkProgress.freshness().stalenessAt(now) <= now - interruptedAtMillis;
    }

    private void beginServing(LinkGrant grant) {
        standbyGrant = null;
        openedGrant = grant;
        meter.acknowledge(meter.reported());
        meter.allow(grant.hitsAllowed());
        listener.opened(grant, linkProgress);
    }

    private void candidateFailed() {
        closeCandidate();
        if (current == null && !isClosed) {
            listener.interrupted();
        }
        continueSearch();
    }

    private void reportHits() {
        if (current == null || !current.hasFilled() || !meter.hasUnreported()) {
            return;
        }
        Args report = meter.takeReport();
        long upTo = meter.reported();
        current.send(report, reply -> {
            meter.acknowledge(upTo);
            meter.allow(reply instanceof Reply.Int allowed ? allowed.value() : 0);
        });
    }

    /** Reports the last hits, and closes the link without an event. */
    public void close() {
        isClosed = true;
        closeCandidate();
        closeCurrent();
    }

    private void closeCandidate() {
        if (candidate != null) {
            candidate.close();
        }
        candidate = null;
        candidateGrant = null;
    }

    private void closeCurrent() {
        reportHits();
        if (current != null) {
            current.close();
        }
        current = null;
    }

    private final class Events implements LinkConnection.Owner {
        @Override
        public void pushed(LinkConnection connection, Reply.Push push) {
            if (!connection.equals(current)) {
                pushedToCandidate(connection, push);
            } else if (Progress.isProgress(push)) {
                progressed(connection, Progress.of(push));
            } else if (Progress.isReset(push)) {
                close();
                listener.reset();
            } else if (standbyGrant == null
                    && push.items().size() == 2
                    && push.items().getFirst().equals(INVALIDATE)) {
                invalidated(push.items().getLast());
            }
        }

        private void pushedToCandidate(LinkConnection connection, Reply.Push push) {
            if (candidateGrant == null || !Progress.isProgress(push)) {
                return;
            }
            Progress progress = Progress.of(push);
            if (current == null || isCurrent(connection.watermarkOf(progress))) {
                promote(connection, candidateGrant);
                progressed(connection, progress);
            } else {
                candidateFailed();
            }
        }

        private void progressed(LinkConnection connection, Progress progress) {
            linkProgress = connection.watermarkOf(progress);
            if (isCurrent(linkProgress)) {
                revocation = null;
            }
            if (standbyGrant != null) {
                // A revocation has dropped the entries, so nothing is left to keep.
                if (revocation == null && !wasCurrentSinceInterruption()) {
                    listener.renewed(linkProgress.freshness().atMillis());
                    return;
                }
                beginServing(standbyGrant);
            }
            meter.allow(progress.hitsAllowed());
            if (meter.isReportUrgent()) {
                reportHits();
            }
            listener.progressed(linkProgress);
        }

        private void invalidated(Reply keys) {
            for (Reply key : keys instanceof Reply.Array array ? array.items() : List.of(keys)) {
                if (key instanceof Reply.Bulk name) {
                    listener.invalidated(name.bytes());
                } else {
                    listener.invalidatedAll();
                }
            }
        }

        @Override
        public void lost(LinkConnection connection) {
            dialer.reportFailure(connection.channel());
            if (!connection.equals(current)) {
                candidateFailed();
                return;
            }
            current = null;
            search = null;
            interrupt();
            // An origin also closes the links of a deleted database, and only a new login tells that from an outage.
            if (!isClosed && !isDialing && candidate == null && ticksSinceDial > 0) {
                open();
            }
        }
    }
}
