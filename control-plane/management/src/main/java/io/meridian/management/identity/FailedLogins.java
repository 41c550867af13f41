// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.http.Peer;
import io.meridian.router.budget.RateLimiter;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits how often each client may present a wrong key or name. An IPv6 client is its /64 network. Thread-safe.
 *
 * <p>A full table forgets the client that failed longest ago, so that it blocks no new client.
 */
public final class FailedLogins {
    /**
     * Limit (management): Wrong keys from one address | {BURST}, and then one every {INTERVAL_NANOS} | 429. Right keys
     * always work
     */
    public static final int BURST = 10;

    static final int CLIENTS_MAX = 16_384;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(6);
    private static final RateLimiter LIMITER = new RateLimiter((BURST - 1) * INTERVAL_NANOS, BURST * INTERVAL_NANOS);

    private final LongSupplier nanos;
    // The limiter's state by client, in the order of their last failures.
    private final SequencedMap<String, Long> arrivals = new LinkedHashMap<>();

    public FailedLogins(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** How long a client must wait before its next attempt; 0 if it need not. */
    public long waitNanos(InetSocketAddress address) {
        return waitNanos(Peer.clientOf(address));
    }

    /** The same for a client that is identified otherwise. */
    public synchronized long waitNanos(String client) {
        Long arrival = arrivals.get(client);
        return arrival == null ? 0 : LIMITER.waitNanos(arrival, nanos.getAsLong());
    }

    public void add(InetSocketAddress address) {
        add(Peer.clientOf(address));
    }

    public synchronized void add(String client) {
        long now = nanos.getAsLong();
        long arrival = LIMITER.charge(arrivals.getOrDefault(client, now), now, INTERVAL_NANOS);
        arrivals.putLast(client, LIMITER.capped(arrival, now));
        if (arrivals.size() > CLIENTS_MAX) {
            arrivals.pollFirstEntry();
        }
    }
}
