// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A list of IPv4 and IPv6 addresses and CIDR blocks. Immutable, and never looks up a name.
 *
 * <p>An IPv4-mapped address ({@code ::ffff:192.0.2.1}) means the IPv4 address, in the list and in a query. Otherwise
 * the families are separate: {@code ::/0} contains no IPv4 address.
 */
public final class AddressList {
    public static final int ENTRIES_MAX = 256;
    public static final AddressList EMPTY = new AddressList(List.of(), List.of());

    /** The length of the longest entry: an IPv6 address that ends in dotted form, with a prefix length. */
    private static final int ENTRY_CHARS_MAX = 49;

    private static final int IPV4_BITS = 32;
    private static final int IPV6_BITS = 128;

    // The JDK also accepts "10.1" and "010.0.0.1", which other programs read as different addresses.
    private static final String OCTET = "(?:0|[1-9][0-9]{0,2})";
    private static final String DOTTED = OCTET + "(?:\\." + OCTET + "){3}";
    private static final Pattern LITERAL =
            Pattern.compile("(?:[0-9a-fA-F]{0,4}:){2,8}[0-9a-fA-F]{0,4}|(?:[0-9a-fA-F]{0,4}:){0,7}" + DOTTED);
    private static final Pattern PREFIX_LENGTH = Pattern.compile(OCTET);

    private final List<String> entries;
    private final List<Block> blocks;

    /** The addresses that share their first {@code bits} bits with {@code base}. */
    private record Block(Bits base, int bits) {
        boolean contains(Bits address) {
            int common = base.high != address.high
                    ? Long.numberOfLeadingZeros(base.high ^ address.high)
                    : Long.SIZE + Long.numberOfLeadingZeros(base.low ^ address.low);
            return base.isIpv4 == address.isIpv4 && common >= bits;
        }
    }

    /** An address as 128 bits; an IPv4 address takes the last 32. */
    private record Bits(boolean isIpv4, long high, long low) {
        static Bits of(InetAddress address) {
            ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
            if (bytes.remaining() == Integer.BYTES) {
                return new Bits(true, 0, Integer.toUnsignedLong(bytes.getInt()));
            }
            long high = bytes.getLong();
            long low = bytes.getLong();
            boolean isMapped = high == 0 && low >>> IPV4_BITS == 0xffff;
            return new Bits(isMapped, high, isMapped ? low & 0xffff_ffffL : low);
        }
    }

    private AddressList(List<String> entries, List<Block> blocks) {
        this.entries = entries;
        this.blocks = blocks;
    }

    /**
     * Parses addresses and CIDR blocks. The host bits of a block are ignored.
     *
     * @throws IllegalArgumentException with a message for the user, which names the first invalid entry
     */
    public static AddressList parse(List<String> entries) {
        if (entries.size() > ENTRIES_MAX) {
            throw new IllegalArgumentException(
                    "a list has at most " + ENTRIES_MAX + " addresses or CIDR blocks, not " + entries.size());
        }
        return entries.isEmpty()
                ? EMPTY
                : new AddressList(
                        List.copyOf(entries),
                        entries.stream().map(AddressList::block).toList());
    }

    /** Like {@link #parse(List)}, for one or more entries that are separated by commas. */
    public static AddressList parse(String text) {
        return parse(Arrays.stream(text.split(",", -1)).map(String::strip).toList());
    }

    /** Parses one address, without brackets, zone or port; empty if the text is anything else. */
    public static Optional<InetAddress> literal(String text) {
        if (text.length() > ENTRY_CHARS_MAX || !LITERAL.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Block block(String entry) {
        int slash = entry.indexOf('/');
        String address = slash < 0 ? entry : entry.substring(0, slash);
        Bits base = Bits.of(literal(address)
                .orElseThrow(() -> invalid(
                        entry, "is not an IP address or a CIDR block, like 192.0.2.7, 10.0.0.0/8 or 2001:db8::/32")));
        if (slash < 0) {
            return new Block(base, IPV6_BITS);
        }
        int max = address.indexOf(':') < 0 ? IPV4_BITS : IPV6_BITS;
        int min = base.isIpv4 ? max - IPV4_BITS : 0;
        String length = entry.substring(slash + 1);
        int bits = PREFIX_LENGTH.matcher(length).matches() ? Integer.parseInt(length) : -1;
        if (bits < min || bits > max) {
            throw invalid(entry, "needs a prefix length from " + min + " to " + max);
        }
        return new Block(base, bits + IPV6_BITS - max);
    }

    private static IllegalArgumentException invalid(String entry, String problem) {
        StringBuilder shown = new StringBuilder();
        entry.chars().limit(ENTRY_CHARS_MAX).forEach(c -> shown.append(c >= ' ' && c < 127 ? (char) c : '?'));
        return new IllegalArgumentException(
                "'" + shown + (entry.length() > ENTRY_CHARS_MAX ? "...' " : "' ") + problem);
    }

    /** The entries, in the order and spelling in which they were given. */
    public List<String> entries() {
        return entries;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public boolean contains(InetAddress address) {
        Bits bits = Bits.of(address);
        for (Block block : blocks) {
            if (block.contains(bits)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AddressList list && entries.equals(list.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        return String.join(", ", entries);
    }
}
