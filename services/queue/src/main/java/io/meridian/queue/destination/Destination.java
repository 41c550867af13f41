// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import io.meridian.engine.CommandException;
import io.meridian.engine.queue.model.DestinationUrl;
import io.meridian.engine.queue.model.QueueError;
import java.net.InetAddress;
import java.util.List;

/**
 * A URL with what is known about its host before any lookup.
 *
 * @param name the host without the final dot of an absolute name, as rules and certificates spell it
 * @param fixedAddresses those of a literal or of localhost; empty if the host must be resolved
 */
public record Destination(DestinationUrl url, String name, List<InetAddress> fixedAddresses) {
    private static final List<InetAddress> LOOPBACK =
            List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"));

    /** Throws IllegalArgumentException with a message for the tenant, unless the URL names its host unambiguously. */
    public static Destination parse(String text) {
        DestinationUrl url;
        try {
            url = DestinationUrl.parse(text);
        } catch (CommandException invalid) {
            throw new IllegalArgumentException(QueueError.reasonOf(invalid.reply()), invalid);
        }
        String host = url.host();
        if (url.isAddress()) {
            return new Destination(url, host, List.of(InetAddress.ofLiteral(host)));
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        // RFC 6761, section 6.3: these names always mean loopback.
        boolean isLocalhost = name.equals("localhost") || name.endsWith(".localhost");
        return new Destination(url, name, isLocalhost ? LOOPBACK : List.of());
    }

    public int port() {
        return url.port();
    }

    /** The host, and the port unless it is the scheme's default. */
    public String authority() {
        return url.hostHeader();
    }
}
