// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import io.meridian.metadata.AddressList;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/** Classifies addresses, following IANA's registries of special-purpose addresses. */
final class AddressRanges {
    private static final AddressList FORBIDDEN = AddressList.parse(List.of(
            // Link-local, which includes the metadata service of most clouds.
            "169.254.0.0/16",
            "fe80::/10",
            // The other metadata services: AWS, Google, Alibaba, Azure, Oracle.
            "fd00:ec2::/32",
            "fd20:ce::254",
            "100.100.100.200",
            "168.63.129.16",
            "192.0.0.192",
            // Unspecified addresses, which reach the local host, and those that name no single host.
            "0.0.0.0/8",
            "::",
            "224.0.0.0/4",
            "255.255.255.255",
            "ff00::/8"));

    private static final AddressList UNICAST = AddressList.parse("0.0.0.0/0, 2000::/3");
    private static final AddressList SPECIAL = AddressList.parse(List.of(
            // Private, shared and loopback.
            "10.0.0.0/8",
            "172.16.0.0/12",
            "192.168.0.0/16",
            "100.64.0.0/10",
            "127.0.0.0/8",
            // Protocol assignments and tunnels.
            "192.0.0.0/24",
            "192.88.99.0/24",
            "2001::/23",
            "2002::/16",
            // Documentation, benchmarks and reserved.
            "192.0.2.0/24",
            "198.51.100.0/24",
            "203.0.113.0/24",
            "2001:db8::/32",
            "3fff::/20",
            "198.18.0.0/15",
            "240.0.0.0/4"));

    private static final AddressList MAPPED_OR_NAT64 = AddressList.parse("0.0.0.0/0, 64:ff9b::/96");
    private static final AddressList ENDING_IN_IPV4 = AddressList.parse("::/96, ::ffff:0:0:0/96, 64:ff9b:1::/48");
    private static final AddressList SIX_TO_FOUR = AddressList.parse("2002::/16");
    private static final AddressList TEREDO = AddressList.parse("2001::/32");
    private static final int LAST_FOUR_BYTES = 12;

    private AddressRanges() {}

    /** Whether no rule can open the address. */
    static boolean isForbidden(InetAddress address) {
        return FORBIDDEN.contains(address);
    }

    static boolean isPublic(InetAddress address) {
        return UNICAST.contains(address) && !SPECIAL.contains(address) && !isForbidden(address);
    }

    /** The IPv4 address that a mapped or NAT64 address stands for; any other address is returned as it is. */
    static InetAddress canonical(InetAddress address) {
        return address instanceof Inet4Address || !MAPPED_OR_NAT64.contains(address)
                ? address
                : ipv4At(address, LAST_FOUR_BYTES, 0);
    }

    /** The IPv4 addresses to which a tunnel or a local translator would send the packets for an IPv6 address. */
    static List<InetAddress> embeddedIn(InetAddress address) {
        if (address instanceof Inet4Address || address.isLoopbackAddress()) {
            return List.of();
        }
        if (ENDING_IN_IPV4.contains(address)) {
            return List.of(ipv4At(address, LAST_FOUR_BYTES, 0));
        }
        if (SIX_TO_FOUR.contains(address)) {
            return List.of(ipv4At(address, 2, 0));
        }
        // RFC 4380, section 4: the server, and the client with its bits inverted.
        return TEREDO.contains(address)
                ? List.of(ipv4At(address, 4, 0), ipv4At(address, LAST_FOUR_BYTES, 0xff))
                : List.of();
    }

    private static InetAddress ipv4At(InetAddress address, int offset, int invertedBits) {
        byte[] bytes = Arrays.copyOfRange(address.getAddress(), offset, offset + Integer.BYTES);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (bytes[i] ^ invertedBits);
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException impossible) {
            throw new AssertionError("four bytes are an IPv4 address", impossible);
        }
    }
}
