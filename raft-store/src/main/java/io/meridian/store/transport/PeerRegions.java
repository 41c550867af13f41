// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.google.protobuf.Message;
import io.meridian.proto.Compressed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Which nodes are in other regions than this one, and what is sent there; at first none is. Safe for any thread. */
public final class PeerRegions {
    private final String self;
    // Guarded by the monitor. A region that was removed stays, so that its counters never fall.
    private final Map<String, Far> byName = new HashMap<>();
    private final List<Consumer<Far>> listeners = new ArrayList<>();
    private volatile Map<String, Far> byNode = Map.of();
    private volatile Set<String> nodes = Set.of();
    private volatile boolean mayRelay;

    /** Another region. */
    public static final class Far {
        private final String name;
        private final LongAdder sentBytes = new LongAdder();
        private final LongAdder uncompressedBytes = new LongAdder();
        /** The feed to the learner that passes entries on to the others; null while none does. */
        final AtomicReference<@Nullable ParcelFeed> relay = new AtomicReference<>();

        final AtomicInteger relayed = new AtomicInteger();
        private volatile int nodes;

        private Far(String name) {
            this.name = name;
        }

        public String name() {
            return name;
        }

        /** Bytes of Raft's messages to its nodes, as they were sent; without frames and TLS. */
        public long sentBytes() {
            return sentBytes.sum();
        }

        /** The bytes that the same messages had before they were compressed. */
        public long uncompressedBytes() {
            return uncompressedBytes.sum();
        }

        /** How many of its nodes this one sends entries to through a relay, or did so when it last led. */
        public int relayedNodes() {
            return relayed.get();
        }
    }

    PeerRegions(String self) {
        this.self = self;
    }

    /**
     * Sets where the nodes are.
     *
     * @param regionOfNode of all nodes, this one among them
     * @param mayRelay whether one learner of another region gets the entries for all learners there
     */
    public synchronized void set(Map<String, String> regionOfNode, boolean mayRelay) {
        String own = regionOfNode.get(self);
        Map<String, Far> far = new HashMap<>();
        regionOfNode.forEach((node, region) -> {
            if (own != null && !region.equals(own)) {
                far.put(node, named(region));
            }
        });
        for (Far region : byName.values()) {
            region.nodes = (int) far.values().stream().filter(region::equals).count();
        }
        this.mayRelay = mayRelay;
        byNode = far;
        nodes = Set.copyOf(regionOfNode.keySet());
    }

    /** All nodes of the cluster, this one among them; none before they are {@linkplain #set set}. */
    public Set<String> nodes() {
        return nodes;
    }

    private Far named(String region) {
        Far known = byName.get(region);
        if (known != null) {
            return known;
        }
        Far added = new Far(region);
        byName.put(region, added);
        listeners.forEach(listener -> listener.accept(added));
        return added;
    }

    /** Tells the listener once of each other region: of those that are known, and from now on of new ones. */
    public synchronized void listen(Consumer<Far> listener) {
        listeners.add(listener);
        byName.values().forEach(listener);
    }

    /** The node's region; null where that is this node's, or not known. */
    @Nullable
    Far of(String node) {
        return byNode.get(node);
    }

    /** Whether a region is to have a relay. */
    boolean mayRelay(Far region) {
        return mayRelay && region.nodes > 1;
    }

    /** Counts a message that was sent to a node, if that is in another region. */
    void sent(String node, Message message) {
        Far region = byNode.get(node);
        if (region != null) {
            int bytes = message.getSerializedSize();
            region.sentBytes.add(bytes);
            region.uncompressedBytes.add(message instanceof Compressed compressed ? compressed.getLength() : bytes);
        }
    }
}
