// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.queue.destination.Resolver;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * How a node's sender reaches the network, and its bounds.
 *
 * @param authorities trusted in addition to the JDK's trust store
 * @param connectMillis the time for each of: resolving a name, connecting, and the TLS handshake
 * @param stallMillis how long a receiver may read nothing of a request that is being written
 * @param drainMillis how long the body of a response may hold memory that other databases wait for
 * @param idleMillis how long an unused connection stays open
 * @param responseBytes the memory for response bodies until they are stored; a database gets a quarter
 */
public record SenderSettings(
        Resolver resolver,
        List<X509Certificate> authorities,
        int connectMillis,
        long stallMillis,
        long drainMillis,
        long idleMillis,
        long responseBytes) {
    private static final int CONNECT_MILLIS = 10_000;
    /** Limit (dispatcher): Receiver that stops reading a request | {STALL_MILLIS} | The attempt fails */
    private static final long STALL_MILLIS = 30_000;

    private static final long DRAIN_MILLIS = 10_000;
    private static final long IDLE_MILLIS = 30_000;

    /** The system's resolver, and the standard timeouts. */
    public static SenderSettings of(List<X509Certificate> authorities, long responseBytes) {
        return new SenderSettings(
                Resolver.SYSTEM, authorities, CONNECT_MILLIS, STALL_MILLIS, DRAIN_MILLIS, IDLE_MILLIS, responseBytes);
    }
}
