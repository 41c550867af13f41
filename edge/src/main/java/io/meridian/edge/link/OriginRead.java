// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.engine.Reply;

/**
 * A reply that an origin has read, with its times on the edge's monotonic clock.
 *
 * @param covered the read saw every write up to this position
 * @param token the read saw nothing beyond this position
 * @param expiresAtMillis from this time on, a key or field of the reply may have expired
 */
public record OriginRead(
        Reply reply,
        Position covered,
        Position token,
        Freshness freshness,
        long expiresAtMillis,
        String region,
        String node) {}
