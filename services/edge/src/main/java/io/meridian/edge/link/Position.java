// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.router.token.SessionToken.Seen;
import io.meridian.router.token.SessionTokens;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session token: the text that an origin wrote, and its log index for each group. An edge cannot compute the text's
 * checksum, so it compares positions but never merges them. Immutable.
 */
public final class Position {
    /** The position of a session that has seen nothing. */
    public static final Position NONE = new Position("", List.of());

    private static final int OBJECT_BYTES = 96;
    private static final int GROUP_BYTES = 96;

    private final String text;
    private final List<Seen> groups;

    private Position(String text, List<Seen> groups) {
        this.text = text;
        this.groups = groups;
    }

    /** Parses a token; {@link #NONE} for any other text, which an origin ignores too. */
    public static Position parse(String text) {
        return SessionTokens.parseUnchecked(text)
                .map(token -> new Position(text, token.seen()))
                .orElse(NONE);
    }

    /** The token; empty for {@link #NONE}. */
    public String text() {
        return text;
    }

    public boolean isNone() {
        return text.isEmpty();
    }

    /** Whether a state at this position includes everything that the other position has seen. */
    public boolean covers(Position other) {
        for (int i = 0; i < other.groups.size(); i++) {
            Seen wanted = other.groups.get(i);
            Seen own = inHistoryOf(wanted);
            if (own == null || own.index() < wanted.index()) {
                return false;
            }
        }
        return true;
    }

    /** Whether this position would cover the other if its indexes were high enough. */
    public boolean canReach(Position other) {
        return other.groups.stream().allMatch(wanted -> inHistoryOf(wanted) != null);
    }

    /**
     * The entry for the same group and incarnation, unless it misses a failover. As at an origin, the incarnation 0
     * matches any.
     */
    private @Nullable Seen inHistoryOf(Seen wanted) {
        for (int i = 0; i < groups.size(); i++) {
            Seen own = groups.get(i);
            if (own.group().equals(wanted.group())
                    && own.epoch() >= wanted.epoch()
                    && (own.incarnation() == wanted.incarnation()
                            || own.incarnation() == 0
                            || wanted.incarnation() == 0)) {
                return own;
            }
        }
        return null;
    }

    public int heapBytes() {
        return OBJECT_BYTES + text.length() + GROUP_BYTES * groups.size();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Position that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return groups.toString();
    }
}
