// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

/** What the probes last found out about an origin. */
enum Health {
    /** No probe has finished yet. */
    UNKNOWN,
    READY,
    /** It is starting, stopping or cut off from its cluster, so it is used only if no origin is ready. */
    NOT_READY,
    /** It is silent, or refuses connections. */
    DOWN,
    /** Its {@code edges.allowed-ips} excludes this edge. */
    FORBIDDEN,
    /** It lacks {@code MERIDIAN EDGE}. */
    TOO_OLD;

    boolean isUsable() {
        return this == READY || this == NOT_READY;
    }
}
