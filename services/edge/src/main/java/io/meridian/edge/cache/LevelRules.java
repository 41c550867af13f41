// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.cache.ReadResult.Served;
import io.meridian.edge.cache.ReadResult.Source;
import io.meridian.edge.link.Freshness;
import io.meridian.edge.link.HitMeter;
import io.meridian.edge.link.LinkProgress;
import io.meridian.edge.link.OriginRead;
import io.meridian.edge.link.Position;
import io.meridian.metadata.Consistency;
import io.meridian.router.edge.protocol.LinkGrant;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a reply meets a read's consistency level; see docs/concepts/consistency.md.
 *
 * <p>A reply that was read at position i, and not invalidated up to the progress H, is right for every state from i to
 * the later of i and H. It may be served if one of those states is new enough for the session and the staleness bound.
 */
final class LevelRules {
    private LevelRules() {}

    /** The level of a read, chosen as an origin would. */
    static Consistency levelOf(ReadRequest request, LinkGrant grant) {
        if (request.level() != null) {
            return request.level();
        }
        if (grant.userLevel().isPresent()) {
            return grant.userLevel().get();
        }
        if (!request.credential().isRest()) {
            return grant.respLevel();
        }
        return request.hasSyncToken() && grant.restLevel().isEventual() ? Consistency.SESSION : grant.restLevel();
    }

    /** An upper bound on a reply's staleness at a given time; {@link Freshness#UNKNOWN} if there is none. */
    static long stalenessOf(OriginRead read, LinkProgress linkProgress, long atMillis) {
        return Math.min(
                read.freshness().stalenessAt(atMillis), linkProgress.freshness().stalenessAt(atMillis));
    }

    /**
     * The result of a read that began at a given time; null if the reply does not meet its level.
     *
     * @param level any that needs no read index
     * @param linkProgress one up to which the reply has not been invalidated
     * @param meter see {@link Served}
     */
    static @Nullable Served serve(
            OriginRead read,
            LinkProgress linkProgress,
            Consistency level,
            Position session,
            long atMillis,
            Source source,
            @Nullable HitMeter meter) {
        long stalenessMillis = stalenessOf(read, linkProgress, atMillis);
        boolean isNewEnough = level.isEventual()
                || read.lowerBound().covers(session)
                || linkProgress.position().covers(session);
        Position next = covering(session, read.upperBound(), linkProgress.position());
        if (!isNewEnough || !level.allows(stalenessMillis) || next == null) {
            return null;
        }
        long ageMillis = source == Source.MISS ? 0 : stalenessMillis;
        Position lowerBound =
                linkProgress.position().covers(read.lowerBound()) ? linkProgress.position() : read.lowerBound();
        return new Served(
                read.reply(),
                source,
                ageMillis,
                stalenessMillis,
                level,
                next,
                lowerBound,
                read.upperBound(),
                read.region(),
                read.node(),
                meter);
    }

    /** One of the three positions that covers the first two. The session's comes last, because a client wrote it. */
    private static @Nullable Position covering(Position session, Position read, Position linkProgress) {
        if (read.covers(session)) {
            return read;
        }
        if (linkProgress.covers(session) && linkProgress.covers(read)) {
            return linkProgress;
        }
        return session.covers(read) ? session : null;
    }

    /** Whether the origin's own replica is unfit for a read, so that a fill would be in vain. */
    static boolean isOriginUnfit(LinkProgress linkProgress, Consistency level, Position session) {
        if (linkProgress.position().isNone()) {
            return false;
        }
        return !level.allows(linkProgress.freshness().replicaStalenessMillis())
                || (!level.isEventual() && !linkProgress.position().canReach(session));
    }
}
