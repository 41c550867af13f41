// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Tracks on the leader whether other replicas still need part of the log. Not thread-safe. */
public final class LaggingReplicas {
    /** A replica whose node has been disconnected for longer is not waited for. */
    private static final long DISCONNECTED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<List<String>> nodes;
    private final NodeClock nodeClock;
    private final Predicate<String> isConnected;
    private final ToLongFunction<String> acknowledgedIndex;
    private final Map<String, Long> seenNanos = new HashMap<>();

    public LaggingReplicas(
            Supplier<List<String>> nodes,
            Predicate<String> isConnected,
            ToLongFunction<String> acknowledgedIndex,
            NodeClock nodeClock) {
        this.nodes = nodes;
        this.isConnected = isConnected;
        this.acknowledgedIndex = acknowledgedIndex;
        this.nodeClock = nodeClock;
    }

    /** Records which nodes are connected. */
    void tick() {
        long now = nodeClock.nanos();
        for (String node : nodes.get()) {
            if (isConnected.test(node)) {
                seenNanos.put(node, now);
            }
        }
    }

    /** Whether some node that was connected within the last minute has acknowledged nothing after this index. */
    boolean needLogAfter(long index) {
        long now = nodeClock.nanos();
        return nodes.get().stream().anyMatch(node -> {
            Long seen = seenNanos.get(node);
            return seen != null && now - seen < DISCONNECTED_NANOS_MAX && acknowledgedIndex.applyAsLong(node) <= index;
        });
    }
}
