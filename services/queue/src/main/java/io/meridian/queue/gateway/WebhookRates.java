// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.router.budget.RateLimiter;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Limits the requests to the webhooks of each user id. It treats ids that do not exist alike, so that a refusal says
 * nothing about a database. Thread-safe.
 *
 * <p>A client that keeps getting 404 (a miss) is limited first, and does not use up the rate of the other clients.
 */
final class WebhookRates {
    static final int BURST = 200;
    /**
     * Limit (workflows): Calls to a database's webhooks, per node | {REQUESTS_PER_SECOND} per second, in bursts of
     * {BURST}. Misses: one in {MISS_NANOS} per address, in bursts of {MISSES_BURST}. {ENTRIES_MAX} counters | 429; the
     * least recently used counter is dropped
     */
    static final int REQUESTS_PER_SECOND = 100;

    static final int MISSES_BURST = 100;
    static final int ENTRIES_MAX = 16_384;

    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(1) / REQUESTS_PER_SECOND;
    private static final long MISS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final RateLimiter REQUESTS = new RateLimiter(BURST * REQUEST_NANOS, BURST * REQUEST_NANOS);
    private static final RateLimiter MISSES = new RateLimiter(MISSES_BURST * MISS_NANOS, MISSES_BURST * MISS_NANOS);

    /** The limiters' states by id, and by id and client; least recently used first. */
    private final LinkedHashMap<String, Long> arrivals = new LinkedHashMap<>();

    /** Counts a request as a miss until {@link #found} is called, so that unfinished requests are limited too. */
    synchronized boolean admits(String userId, String client, long nowNanos) {
        String own = keyOf(userId, client);
        long misses = MISSES.charge(arrivals.getOrDefault(own, nowNanos), nowNanos, MISS_NANOS);
        long requests = REQUESTS.charge(arrivals.getOrDefault(userId, nowNanos), nowNanos, REQUEST_NANOS);
        if (MISSES.isOverdrawn(misses, nowNanos) || REQUESTS.isOverdrawn(requests, nowNanos)) {
            return false;
        }
        arrivals.putLast(own, misses);
        arrivals.putLast(userId, requests);
        while (arrivals.size() > ENTRIES_MAX || arrivals.firstEntry().getValue() - nowNanos <= 0) {
            arrivals.pollFirstEntry();
        }
        return true;
    }

    /** Records that an admitted request has reached a webhook. */
    synchronized void found(String userId, String client) {
        arrivals.computeIfPresent(keyOf(userId, client), (_, arrival) -> arrival - MISS_NANOS);
    }

    /** An id is one segment of a path, and so has no slash. */
    private static String keyOf(String userId, String client) {
        return userId + '/' + client;
    }
}
