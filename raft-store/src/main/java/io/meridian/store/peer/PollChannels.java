// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.grpc.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * One connection to each node, shared by short requests that many replicas repeat while their groups have no leader.
 * A connection per request would add the most load when the nodes are already too slow. Thread-safe.
 */
public final class PollChannels implements AutoCloseable {
    /**
     * Limit (peers): Connections for the join requests of replicas that are stale or change their role | One per other
     * node, for all groups; {PeerServer.CALLS_PER_CONNECTION_MAX} requests at a time | Further requests wait. The
     * connection is closed after {QUIET_NANOS_MAX} without an answer
     */
    private static final long QUIET_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int ANSWER_BYTES_MAX = 64 * 1024;

    private final PersistentChannels channels;
    private final LongSupplier nanoTime;
    // By node; guarded by the monitor.
    private final Map<String, Quiet> quiet = new HashMap<>();

    /** The time of a node's last answer, or of the first request since. */
    private record Quiet(long sinceNanos, boolean isAsked) {}

    public PollChannels(PeerChannels peers, LongSupplier nanoTime) {
        this.channels = new PersistentChannels(peers, peers.addresses(), ANSWER_BYTES_MAX);
        this.nanoTime = nanoTime;
    }

    /** The channel for one request. Call {@link #answered} unless the request times out. */
    public synchronized Channel to(String node) {
        Quiet before = quiet.get(node);
        if (before == null || !before.isAsked()) {
            quiet.put(node, new Quiet(nanoTime.getAsLong(), true));
        }
        return channels.to(node);
    }

    public synchronized void answered(String node) {
        quiet.put(node, new Quiet(nanoTime.getAsLong(), false));
    }

    /** Closes the connections that are unused or silent. Call it on every tick. */
    public void tick() {
        for (String node : takeQuietNodes()) {
            channels.disconnect(node);
        }
    }

    private synchronized List<String> takeQuietNodes() {
        long now = nanoTime.getAsLong();
        List<String> nodes = quiet.entrySet().stream()
                .filter(node -> now - node.getValue().sinceNanos() > QUIET_NANOS_MAX)
                .map(Map.Entry::getKey)
                .toList();
        nodes.forEach(quiet::remove);
        return nodes;
    }

    /** Cancels all requests; later ones fail. */
    @Override
    public void close() {
        channels.close();
    }
}
