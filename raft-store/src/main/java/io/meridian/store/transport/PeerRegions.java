// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.google.protobuf.Message;
import io.meridian.proto.Compressed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tracks which nodes are in other regions (initially none), and the traffic sent to them. Thread-safe. */
public final class PeerRegions {
    /** The shortest of this many round trips counts, because a busy node only ever adds to them. */
    private static final int ROUND_TRIP_WINDOW = 100;

    private final String self;
    // Guarded by the monitor. A removed region stays, so that its counters never decrease.
    private final Map<String, RemoteRegion> byName = new HashMap<>();
    private final List<Consumer<RemoteRegion>> listeners = new ArrayList<>();
    private volatile Map<String, RemoteRegion> byNode = Map.of();
    private volatile Map<String, String> regionsByNode = Map.of();
    private volatile boolean mayRelay;

    /** Another region. */
    public static final class RemoteRegion {
        private final String name;
        private final LongAdder sentBytes = new LongAdder();
        private final LongAdder uncompressedBytes = new LongAdder();
        /** The sender for the learner that relays entries to the others; null if there is no relay. */
        final AtomicReference<@Nullable RelaySender> relay = new AtomicReference<>();

        final AtomicInteger relayed = new AtomicInteger();
        private volatile int nodes;
        // The shortest round trip of the current and the previous window. Guarded by this object's monitor.
        private long shortestMicros = Long.MAX_VALUE;
        private long previousMicros = Long.MAX_VALUE;
        private int samples;

        private RemoteRegion(String name) {
            this.name = name;
        }

        public String name() {
            return name;
        }

        private synchronized void measured(long micros) {
            if (++samples == ROUND_TRIP_WINDOW) {
                samples = 0;
                previousMicros = shortestMicros;
                shortestMicros = micros;
            }
            shortestMicros = Math.min(shortestMicros, micros);
        }

        private synchronized long roundTripMicros() {
            return Math.min(shortestMicros, previousMicros);
        }

        /** The bytes of Raft messages sent to its nodes, after compression, excluding framing and TLS. */
        public long sentBytes() {
            return sentBytes.sum();
        }

        /** The bytes of the same messages before compression. */
        public long uncompressedBytes() {
            return uncompressedBytes.sum();
        }

        /** How many of its nodes this node reaches through a relay, or did when it last led. */
        public int relayedNodes() {
            return relayed.get();
        }
    }

    PeerRegions(String self) {
        this.self = self;
    }

    /**
     * Sets the region of each node.
     *
     * @param regionOfNode covers all nodes, including this one
     * @param mayRelay whether one learner in a remote region receives the entries for all learners there
     */
    public synchronized void set(Map<String, String> regionOfNode, boolean mayRelay) {
        String own = regionOfNode.get(self);
        Map<String, RemoteRegion> far = new HashMap<>();
        regionOfNode.forEach((node, region) -> {
            if (own != null && !region.equals(own)) {
                far.put(node, named(region));
            }
        });
        for (RemoteRegion region : byName.values()) {
            region.nodes = (int) far.values().stream().filter(region::equals).count();
        }
        this.mayRelay = mayRelay;
        byNode = far;
        regionsByNode = Map.copyOf(regionOfNode);
    }

    /** All nodes of the cluster, including this one; empty until they are {@linkplain #set set}. */
    public Set<String> nodes() {
        return regionsByNode.keySet();
    }

    /** The name of a node's region, if it is known. */
    public Optional<String> regionOf(String node) {
        return Optional.ofNullable(regionsByNode.get(node));
    }

    private RemoteRegion named(String region) {
        RemoteRegion known = byName.get(region);
        if (known != null) {
            return known;
        }
        RemoteRegion added = new RemoteRegion(region);
        byName.put(region, added);
        listeners.forEach(listener -> listener.accept(added));
        return added;
    }

    /** Calls the listener once for each remote region, both current and future. */
    public synchronized void listen(Consumer<RemoteRegion> listener) {
        listeners.add(listener);
        byName.values().forEach(listener);
    }

    public boolean hasRemoteNodes() {
        return !byNode.isEmpty();
    }

    /** Whether a node is known to be in another region. */
    public boolean isRemote(String node) {
        return byNode.containsKey(node);
    }

    /** Whether two nodes are in the same region. */
    public boolean areTogether(String one, String other) {
        Map<String, RemoteRegion> known = byNode;
        return Objects.equals(known.get(one), known.get(other));
    }

    /** Records a round trip to a node. */
    public void measured(String node, long micros) {
        RemoteRegion region = byNode.get(node);
        if (region != null) {
            region.measured(micros);
        }
    }

    /** By region: the recent round trip, if this node has followed a leader there. */
    public Map<String, Long> roundTripMicros() {
        return byNode.values().stream()
                .distinct()
                .filter(region -> region.roundTripMicros() != Long.MAX_VALUE)
                .collect(Collectors.toMap(RemoteRegion::name, RemoteRegion::roundTripMicros));
    }

    /** Groups those of the nodes that are in other regions by the region's name. */
    public Map<String, List<String>> remoteByRegion(List<String> some) {
        Map<String, RemoteRegion> known = byNode;
        Map<String, List<String>> grouped = new HashMap<>();
        for (String node : some) {
            RemoteRegion region = known.get(node);
            if (region != null) {
                grouped.computeIfAbsent(region.name, _ -> new ArrayList<>()).add(node);
            }
        }
        return grouped;
    }

    /** The node's region; null if it is this node's region, or unknown. */
    @Nullable
    RemoteRegion of(String node) {
        return byNode.get(node);
    }

    /** Whether a region should have a relay. */
    boolean mayRelay(RemoteRegion region) {
        return mayRelay && region.nodes > 1;
    }

    /** Counts a message sent to a node, if the node is in another region. */
    void sent(String node, Message message) {
        RemoteRegion region = byNode.get(node);
        if (region != null) {
            int bytes = message.getSerializedSize();
            region.sentBytes.add(bytes);
            region.uncompressedBytes.add(message instanceof Compressed compressed ? compressed.getLength() : bytes);
        }
    }
}
