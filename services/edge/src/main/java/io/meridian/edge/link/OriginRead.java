// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.engine.Reply;

/**
 * A reply that an origin has read, with its times on the edge's monotonic clock.
 *
 * @param lowerBound the read saw every write up to this position
 * @param upperBound the read saw nothing beyond this position
 * @param expiresAtMillis from this time on, a key or field of the reply may have expired
 */
public record OriginRead(
        Reply reply,
        Position lowerBound,
        Position upperBound,
        Freshness freshness,
        long expiresAtMillis,
        String region,
        String node) {}
