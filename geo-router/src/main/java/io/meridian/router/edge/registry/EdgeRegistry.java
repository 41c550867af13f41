// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge.registry;

import io.meridian.router.edge.protocol.EdgeHello;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The edges that have probed this node lately. Thread-safe.
 *
 * <p>A probe needs no login, so an entry is only a claim. It belongs to its sender's address, and a newcomer never
 * displaces one: nobody can alter or hide an edge that is listed.
 */
public final class EdgeRegistry {
    /**
     * Limit (links): Edge nodes that a node lists | {EDGES_MAX}, of which {EDGES_PER_NETWORK_MAX} from one IPv4 address
     * or IPv6 {@code /64} | Further edges work, but are missing from the cluster status
     */
    static final int EDGES_MAX = 256;

    /** So that one sender cannot fill the registry. Several edges may share an address behind a NAT. */
    static final int EDGES_PER_NETWORK_MAX = 32;

    static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** One subscriber usually has a whole /64. */
    private static final int IPV6_NETWORK_BYTES = 8;

    private final LongSupplier nanos;
    // In the order of their last probes.
    private final SequencedMap<Key, Probe> probes = new LinkedHashMap<>();

    /**
     * An edge's last probe.
     *
     * @param address the IP address that it came from
     */
    public record Entry(EdgeHello hello, String address, long ageMillis) {}

    private record Key(String name, InetAddress address) {}

    private record Probe(EdgeHello hello, long nanos) {}

    EdgeRegistry(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Records a probe, unless it is from a new edge for which there is no room. */
    synchronized void record(EdgeHello hello, InetAddress from) {
        long now = nanos.getAsLong();
        expire(now);
        Key key = new Key(hello.name(), from);
        if (probes.containsKey(key) || hasRoomFor(from)) {
            probes.putLast(key, new Probe(hello, now));
        }
    }

    public synchronized List<Entry> entries() {
        long now = nanos.getAsLong();
        expire(now);
        return probes.entrySet().stream()
                .map(each -> new Entry(
                        each.getValue().hello(),
                        NetUtil.toAddressString(each.getKey().address()),
                        TimeUnit.NANOSECONDS.toMillis(now - each.getValue().nanos())))
                .toList();
    }

    private void expire(long now) {
        while (!probes.isEmpty() && now - probes.firstEntry().getValue().nanos() >= EXPIRY_NANOS) {
            probes.pollFirstEntry();
        }
    }

    private boolean hasRoomFor(InetAddress address) {
        byte[] network = networkOf(address);
        return probes.size() < EDGES_MAX
                && probes.keySet().stream()
                                .filter(key -> Arrays.equals(networkOf(key.address()), network))
                                .count()
                        < EDGES_PER_NETWORK_MAX;
    }

    private static byte[] networkOf(InetAddress address) {
        byte[] bytes = address.getAddress();
        return Arrays.copyOf(bytes, Math.min(bytes.length, IPV6_NETWORK_BYTES));
    }
}
