// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.timeseries;

import io.meridian.engine.Bytes;

/** The division of time into buckets, one of which starts at the alignment. Any time in a bucket identifies it. */
record Buckets(long duration, long alignment) {
    static long parseDuration(Bytes word) {
        return Arguments.atLeast(1, word, "bucketDuration must be greater than zero");
    }

    /** The start of a time's bucket, but not before 0. */
    long first(long time) {
        return Math.max(0, time - offsetOf(time));
    }

    /** The last millisecond of a time's bucket. */
    long last(long time) {
        return plus(time, duration - 1 - offsetOf(time));
    }

    /** The start of the next bucket. */
    long end(long time) {
        return plus(last(time), 1);
    }

    long middle(long time) {
        return plus(first(time), duration / 2);
    }

    /** The number of buckets from one time to a later one, up to {@code max}. */
    long count(long from, long to, long max) {
        return Math.min(max - 1, (to - from) / duration + (offsetOf(to) < offsetOf(from) ? 1 : 0)) + 1;
    }

    private long offsetOf(long time) {
        return Math.floorMod(time - alignment, duration);
    }

    private static long plus(long time, long millis) {
        return time + Math.min(millis, Long.MAX_VALUE - time);
    }
}
