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
 * @param drainMillis how long the body of a response may take if only an excerpt of it is needed
 * @param idleMillis how long an unused connection stays open
 * @param responseBytes the memory for response bodies that are being received; a database gets a quarter
 */
public record SenderSettings(
        Resolver resolver,
        List<X509Certificate> authorities,
        int connectMillis,
        long drainMillis,
        long idleMillis,
        long responseBytes) {
    public static final SenderSettings DEFAULT = new SenderSettings(
            Resolver.SYSTEM,
            List.of(),
            10_000,
            10_000,
            30_000,
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 32));

    public SenderSettings withAuthorities(List<X509Certificate> others) {
        return new SenderSettings(resolver, others, connectMillis, drainMillis, idleMillis, responseBytes);
    }
}
