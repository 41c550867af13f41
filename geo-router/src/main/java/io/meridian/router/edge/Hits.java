// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.engine.CommandException;

/** The reads that an edge says it has served from its cache, and the bytes of their requests and replies. */
record Hits(long count, long receivedBytes, long sentBytes) {
    /**
     * Limit (links): Reported hits, per database and node | One hit per {NANOS_PER_HIT} and one byte per
     * {NANOS_PER_BYTE} since the last report, for at most {CacheLinks.REPORT_NANOS_MAX}; none before the link's first
     * fill | The rest is not metered
     *
     * <p>A pipelining client gets about a million reads or a gigabyte per second from a node.
     */
    private static final long NANOS_PER_HIT = 1_000;

    private static final long NANOS_PER_BYTE = 1;

    Hits {
        if (count < 0 || receivedBytes < 0 || sentBytes < 0) {
            throw new CommandException("ERR the counts must not be negative");
        }
    }

    /** How long a client would have needed to cause this usage at the node itself. */
    double directNanos() {
        return Math.max((double) count * NANOS_PER_HIT, ((double) receivedBytes + sentBytes) * NANOS_PER_BYTE);
    }

    /** This report, reduced in proportion to at most the given number of hits. */
    Hits limitedTo(long countMax) {
        double share = count == 0 ? 0 : (double) Math.min(count, countMax) / count;
        return new Hits(Math.min(count, countMax), (long) (receivedBytes * share), (long) (sentBytes * share));
    }
}
