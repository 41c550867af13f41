// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.link.HitMeter;
import io.meridian.edge.link.Position;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What the cache makes of a read. */
public sealed interface ReadResult {
    ReadResult BYPASS = Bypass.BYPASS;

    /** Where a reply came from. */
    enum Source {
        /** An entry that an origin keeps confirming. */
        HIT,
        /** An origin, while the client waited. */
        MISS,
        /** An entry that no origin has confirmed lately. */
        STALE;

        private final String text = name().toLowerCase(Locale.ROOT);

        public String text() {
            return text;
        }

        public EdgeEvent event() {
            return switch (this) {
                case HIT -> EdgeEvent.HIT;
                case MISS -> EdgeEvent.MISS;
                case STALE -> EdgeEvent.STALE;
            };
        }
    }

    /**
     * A reply that meets the read's level. It counts as usage only once it is in a {@link HitBatch}.
     *
     * @param ageMillis the time since an origin read or last confirmed the reply, as in HTTP's {@code Age}
     * @param stalenessMillis an upper bound on the age of its state; {@link Long#MAX_VALUE} if unknown
     * @param position the session's new position, which covers the request's
     * @param lowerBound a position that the reply is known to be as new as
     * @param upperBound a position beyond which the reply includes no write
     * @param node the node whose replica was read, and {@code region} its region
     * @param meter where to count the reply; null if an origin has counted the read
     */
    record Served(
            Reply reply,
            Source source,
            long ageMillis,
            long stalenessMillis,
            Consistency level,
            Position position,
            Position lowerBound,
            Position upperBound,
            String region,
            String node,
            @Nullable HitMeter meter)
            implements ReadResult {
        /** Whether the reply may also be given to a session that has advanced to this position since the request. */
        public boolean suits(Position session) {
            return position.covers(session) && (level.isEventual() || lowerBound.covers(session));
        }

        /** This reply, for a client that has asked for a weaker level than was read. */
        public Served withLevel(Consistency asked) {
            return new Served(
                    reply,
                    source,
                    ageMillis,
                    stalenessMillis,
                    asked,
                    position,
                    lowerBound,
                    upperBound,
                    region,
                    node,
                    meter);
        }

        /** Whether an origin has counted the read, because the read has sent a fill. */
        public boolean isCounted() {
            return meter == null;
        }

        /** This reply, for a read that has sent a fill before, and has been looked up again. */
        public Served afterOwnFill() {
            Source shown = source == Source.HIT ? Source.MISS : source;
            return new Served(
                    reply,
                    shown,
                    ageMillis,
                    stalenessMillis,
                    level,
                    position,
                    lowerBound,
                    upperBound,
                    region,
                    node,
                    null);
        }
    }

    /** The request must be passed through to an origin, which also returns any error. */
    enum Bypass implements ReadResult {
        BYPASS
    }

    /** No origin answers, and no entry qualifies. */
    record Unavailable(Reply.Failure error) implements ReadResult {}
}
