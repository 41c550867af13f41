// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/** The arithmetic of quorums. */
public final class Quorums {
    private Quorums() {}

    /**
     * Half of this many nodes, rounded up: the fewest that include a member of every majority. If half of a region's
     * replicas have an entry, a failover to that region finds it.
     */
    public static int half(int nodes) {
        return Math.ceilDiv(nodes, 2);
    }
}
