// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.docs.Samples;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * The deliveries of one trial. Thread-safe.
 *
 * <p>A body is the message's number, the time when it was due, and padding. The time is that of Linux's monotonic
 * clock, which Node.js and {@link System#nanoTime} both read.
 */
final class Arrivals {
    private static final String PADDING = "x".repeat(Load.BODY_BYTES);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final String url;
    private final boolean[] hasArrived;
    private final Samples lateMillis = new Samples();
    private int distinct;
    private int duplicates;
    private int wrong;
    private int awaited = Integer.MAX_VALUE;
    private long lastNanos = System.nanoTime();
    private long longestPauseNanos;

    Arrivals(String url, int count) {
        this.url = url;
        this.hasArrived = new boolean[count];
    }

    String url() {
        return url;
    }

    synchronized void record(String path, String body, long nanos) {
        String[] fields = body.split(" ", -1);
        try {
            int number = Integer.parseInt(fields[0]);
            long dueNanos = Long.parseLong(fields[1]);
            if (!url.endsWith(path)
                    || body.length() != Load.BODY_BYTES
                    || fields.length != 3
                    || !PADDING.startsWith(fields[2])) {
                wrong++;
            } else if (hasArrived[number]) {
                duplicates++;
            } else {
                recordFirst(number, nanos, dueNanos);
            }
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            wrong++;
        }
    }

    private synchronized void recordFirst(int number, long nanos, long dueNanos) {
        hasArrived[number] = true;
        lateMillis.add((nanos - dueNanos) / 1e6);
        longestPauseNanos = distinct == 0 ? 0 : Math.max(longestPauseNanos, nanos - lastNanos);
        lastNanos = nanos;
        if (++distinct == awaited) {
            notifyAll();
        }
    }

    /** Waits until this many different messages have arrived; throws if none does for a minute. */
    synchronized void await(int count) throws IOException, InterruptedException {
        awaited = count;
        long startedNanos = System.nanoTime();
        while (distinct < count) {
            long leftNanos = Math.max(startedNanos, lastNanos) + STALL_NANOS - System.nanoTime();
            if (leftNanos <= 0) {
                throw new IOException("only " + distinct + " of " + count + " messages arrived");
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }

    int count() {
        return hasArrived.length;
    }

    synchronized int missing() {
        return count() - distinct;
    }

    synchronized int duplicates() {
        return duplicates;
    }

    /** Throws if a request had a wrong body, or belonged to another trial. */
    synchronized void requireIntact() throws IOException {
        if (wrong > 0) {
            throw new IOException(wrong + " deliveries had a wrong URL or body");
        }
    }

    synchronized void requireEachOnce() throws IOException {
        requireIntact();
        if (missing() > 0 || duplicates > 0) {
            throw new IOException(missing() + " messages are missing, and " + duplicates + " were duplicated");
        }
    }

    /** The messages per second from an instant until the last arrival. */
    synchronized double rateSince(long startedNanos) {
        return distinct * 1e9 / (lastNanos - startedNanos);
    }

    /** A percentile of the times from when a message was due until it arrived. */
    synchronized double lateMillis(int percent) {
        return lateMillis.percentile(percent);
    }

    /** The longest time between two messages' first arrivals. */
    synchronized double longestPauseMillis() {
        return longestPauseNanos / 1e6;
    }
}
