// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.link.Position;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import java.util.Locale;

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
    }

    /**
     * A reply that meets the read's level.
     *
     * @param ageMillis the time since an origin read or last confirmed the reply, as in HTTP's {@code Age}
     * @param stalenessMillis an upper bound on the age of its state; {@link Long#MAX_VALUE} if unknown
     * @param position the session's new position, which covers the request's
     * @param reached a position that the reply is known to be as new as
     * @param node the node whose replica was read, and {@code region} its region
     */
    record Served(
            Reply reply,
            Source source,
            long ageMillis,
            long stalenessMillis,
            Consistency level,
            Position position,
            Position reached,
            String region,
            String node)
            implements ReadResult {
        /** Whether the reply may also be given to a session that has advanced to this position since the request. */
        public boolean suits(Position session) {
            return position.covers(session) && (level.isEventual() || reached.covers(session));
        }
    }

    /** The request must be passed through to an origin, which also words any error. */
    enum Bypass implements ReadResult {
        BYPASS
    }

    /** No origin answers, and no entry qualifies. */
    record Unavailable(Reply.Failure error) implements ReadResult {}
}
