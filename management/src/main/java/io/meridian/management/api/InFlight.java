// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Limits the requests that are being handled, in all and per caller, so that one caller cannot block the others. */
final class InFlight {
    static final int TOTAL_MAX = 256;
    static final int PER_CALLER_MAX = 64;

    private final Map<String, Integer> byCaller = new HashMap<>();
    private final int totalMax;
    private int total;
    private boolean isClosed;

    InFlight(int totalMax) {
        this.totalMax = totalMax;
    }

    /** Counts a request, or throws. */
    synchronized void enter(String caller) {
        if (isClosed) {
            throw ApiErrors.unavailable("the node is stopping");
        }
        if (byCaller.getOrDefault(caller, 0) >= PER_CALLER_MAX) {
            throw ApiErrors.tooManyRequests("an account may have " + PER_CALLER_MAX + " requests in flight", 1);
        }
        if (total >= totalMax) {
            throw ApiErrors.unavailable("this node is handling too many requests");
        }
        byCaller.merge(caller, 1, Integer::sum);
        total++;
    }

    synchronized void leave(String caller) {
        byCaller.computeIfPresent(caller, (_, count) -> count == 1 ? null : count - 1);
        total--;
        notifyAll();
    }

    /** Refuses further requests, and waits for the current ones. Returns whether they have ended in time. */
    synchronized boolean drain(Duration timeout) throws InterruptedException {
        isClosed = true;
        long deadline = System.nanoTime() + timeout.toNanos();
        while (total > 0 && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return total == 0;
    }
}
