// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import io.meridian.engine.Casing;
import io.meridian.metadata.AddressList;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Opens a range of ports at a block of addresses, or at whatever a host name resolves to.
 *
 * @param name a host name, or a suffix that starts with a dot; empty in a rule for addresses
 * @param isLoopback whether the rule's addresses are all on the local host
 */
record AllowRule(AddressList addresses, String name, boolean isLoopback, int firstPort, int lastPort) {
    private static final String EXPECTED =
            "expected an address, a CIDR block or a host name, with an optional port and no scheme";
    private static final Pattern BLOCK = Pattern.compile("[0-9a-f.:]+/[0-9]+");
    private static final int LOOPBACK_PREFIX_BITS = 8;
    private static final int PORT_MAX = 65_535;
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    // The last label starts with a letter, so that a mistyped address is not taken for a name.
    private static final Pattern NAME = Pattern.compile("(?:[a-z0-9_-]+\\.)*[a-z][a-z0-9_-]*\\.?");

    /** Parses {@code HOST}, {@code HOST:PORT} or {@code HOST:FIRST-LAST}. IPv6 needs brackets before a port. */
    static AllowRule parse(String rule) {
        if (rule.contains("://")) {
            throw new IllegalArgumentException(EXPECTED);
        }
        String text = Casing.lower(rule);
        int colon = text.lastIndexOf(':');
        boolean hasPorts = colon > 0 && (text.charAt(colon - 1) == ']' || text.indexOf(':') == colon);
        String host = hasPorts ? text.substring(0, colon) : text;
        int first = 1;
        int last = PORT_MAX;
        if (hasPorts) {
            int dash = text.indexOf('-', colon);
            first = port(text.substring(colon + 1, dash < 0 ? text.length() : dash));
            last = dash < 0 ? first : port(text.substring(dash + 1));
            if (last < first) {
                throw new IllegalArgumentException("a range of ports must start with the lower one");
            }
        }
        boolean isWildcard = host.startsWith("*.");
        if (NAME.matcher(isWildcard ? host.substring(2) : host).matches()) {
            String name = host.substring(isWildcard ? 1 : 0, host.length() - (host.endsWith(".") ? 1 : 0));
            return new AllowRule(AddressList.EMPTY, name, false, first, last);
        }
        String block = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        return new AllowRule(addressesOf(block), "", isLoopback(block), first, last);
    }

    private static AddressList addressesOf(String block) {
        try {
            return AddressList.parse(List.of(block));
        } catch (IllegalArgumentException invalid) {
            // Only a block that is almost right is explained better by the list's own error.
            throw BLOCK.matcher(block).matches() ? invalid : new IllegalArgumentException(EXPECTED, invalid);
        }
    }

    private static int port(String text) {
        int port = PORT.matcher(text).matches() ? Integer.parseInt(text) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("a port must be a number from 1 to " + PORT_MAX);
        }
        return port;
    }

    private static boolean isLoopback(String block) {
        int slash = block.indexOf('/');
        String base = slash < 0 ? block : block.substring(0, slash);
        int bits = slash < 0 ? 128 : Integer.parseInt(block.substring(slash + 1));
        return InetAddress.ofLiteral(base).isLoopbackAddress()
                && bits >= (base.contains(":") ? 128 : LOOPBACK_PREFIX_BITS);
    }

    boolean opens(Destination destination, InetAddress address) {
        return hasPort(destination) && (addresses.contains(address) || matchesName(destination));
    }

    /** Whether the rule could open an address that DNS returns for the destination. */
    boolean needsLookup(Destination destination) {
        return hasPort(destination) && (name.isEmpty() ? !isLoopback : matchesName(destination));
    }

    private boolean hasPort(Destination destination) {
        return destination.port() >= firstPort && destination.port() <= lastPort;
    }

    private boolean matchesName(Destination destination) {
        return name.startsWith(".")
                ? destination.name().endsWith(name)
                : destination.name().equals(name);
    }
}
