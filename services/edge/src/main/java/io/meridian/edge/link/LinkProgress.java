// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

/**
 * How far a link's invalidations are complete. A reply that has not been invalidated is still right at this position,
 * and the credential was valid at {@code freshness.atMillis()}.
 */
public record LinkProgress(Position position, Freshness freshness) {
    /** A progress that confirms nothing but the credential. */
    public static LinkProgress empty(long atMillis) {
        return new LinkProgress(Position.NONE, new Freshness(atMillis, Freshness.UNKNOWN));
    }
}
