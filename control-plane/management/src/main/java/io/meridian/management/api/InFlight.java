// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.api;

import io.meridian.management.identity.Quota;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Limits the requests that are being handled, in all and per caller, so that one caller cannot block the others. */
final class InFlight {
    /** Limit (management): Requests in flight, per node | {TOTAL_MAX} | 503 */
    static final int TOTAL_MAX = 256;

    private final NodeClock clock;
    private final Map<String, Integer> byQuota = new HashMap<>();
    private final int totalMax;
    private int total;
    private boolean isClosed;

    InFlight(int totalMax, NodeClock clock) {
        this.clock = clock;
        this.totalMax = totalMax;
    }

    /** Counts a request, or throws. */
    synchronized void enter(List<Quota> quotas) {
        if (isClosed) {
            throw ApiErrors.unavailable("the node is stopping");
        }
        for (Quota quota : quotas) {
            if (byQuota.getOrDefault(quota.name(), 0) >= quota.requestsMax()) {
                throw ApiErrors.tooManyRequests(
                        quota.holder() + " may have " + quota.requestsMax() + " requests in flight", 1);
            }
        }
        if (total >= totalMax) {
            throw ApiErrors.unavailable("this node is handling too many requests");
        }
        quotas.forEach(quota -> byQuota.merge(quota.name(), 1, Integer::sum));
        total++;
    }

    synchronized void leave(List<Quota> quotas) {
        quotas.forEach(quota -> byQuota.computeIfPresent(quota.name(), (_, count) -> count == 1 ? null : count - 1));
        total--;
        notifyAll();
    }

    /** Refuses further requests, and waits for the current ones. Returns whether they have ended in time. */
    synchronized boolean drain(Duration timeout) throws InterruptedException {
        isClosed = true;
        long deadline = clock.nanos() + timeout.toNanos();
        while (total > 0 && deadline - clock.nanos() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - clock.nanos());
        }
        return total == 0;
    }
}
