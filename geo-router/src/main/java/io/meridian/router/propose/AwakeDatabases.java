// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import java.util.BitSet;

/**
 * The databases that the leader has answered for within the last second, and so has probably not put to sleep. A
 * wrong answer only costs time. Confined to the event loop.
 */
final class AwakeDatabases {
    /** With this many unanswered batches, all databases share batches again, well within the deduplication table. */
    static final int BATCHES_MAX = 1_024;

    /** A database is remembered for one or two of these periods. A second is the shortest idle time before sleep. */
    private static final long PERIOD_NANOS = 500_000_000;

    /** Bounds each set to 16 KiB. Higher ids share the bits of lower ones. */
    private static final int ID_MASK = (1 << 17) - 1;

    private BitSet current = new BitSet();
    private BitSet previous = new BitSet();
    private long period;

    /** Forgets the databases that have not been answered for lately. */
    void advanceTo(long nowNanos) {
        long now = Math.floorDiv(nowNanos, PERIOD_NANOS);
        if (now != period) {
            BitSet ended = current;
            current = previous;
            previous = ended;
            current.clear();
            if (now != period + 1) {
                previous.clear();
            }
            period = now;
        }
    }

    void add(int database) {
        current.set(database & ID_MASK);
    }

    boolean contains(int database) {
        return current.get(database & ID_MASK) || previous.get(database & ID_MASK);
    }
}
