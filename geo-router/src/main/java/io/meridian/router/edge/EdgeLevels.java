// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.metadata.Consistency;

/**
 * The levels that an origin reports to an edge. None is {@code region}, which a cache cannot give, and which edges of
 * version 0.4.0 cannot parse. Reads that an edge passes through keep their real level.
 */
final class EdgeLevels {
    private EdgeLevels() {}

    /** For a database's default, under which the edge must keep caching. */
    static Consistency ofDefault(Consistency level) {
        return level.isRegion() ? Consistency.SESSION : level;
    }

    /** For a level that a client or its user has chosen. Every edge passes linearizable reads through. */
    static Consistency ofChosen(Consistency level) {
        return level.isRegion() ? Consistency.LINEARIZABLE : level;
    }
}
