// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.identity;

import io.meridian.proto.ClusterOrigin;
import io.meridian.proto.Hello;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Distinguishes bootstraps of clusters with the same name, by the incarnations of their initial groups (ADR 0066). A
 * node that knows none is compatible with every peer. Thread-safe.
 */
public final class ClusterIdentity {
    /** Why a {@linkplain #isDisputed disputed} node refuses a request. */
    public static final String DISPUTED = "a member of an earlier cluster with this name has reached this node";

    /** The hello must fit in a call's 8 KiB of headers. */
    private static final int GROUPS_SENT_MAX = 32;

    private final long createdMillis;
    private final Map<String, Long> stored;
    private volatile RunningNode node = new RunningNode() {};
    private volatile boolean isDisputed;

    /** The node, once its replicas can run. Called on event loops, so no method may block. */
    public interface RunningNode {
        /** The incarnations that its replicas have applied, by group. */
        default Map<String, Long> incarnations() {
            return Map.of();
        }

        /** Whether its topology has never had another node. */
        default boolean isOnlyMember() {
            return false;
        }

        /** Called for each call of an authenticated peer that was refused as part of another incarnation. */
        default void refused(Hello hello, String reason) {}
    }

    /**
     * @param createdMillis when the node last started with an empty data directory; 0 if unknown
     * @param stored the incarnations on its disk, by group
     */
    public ClusterIdentity(long createdMillis, Map<String, Long> stored) {
        this.createdMillis = createdMillis;
        this.stored = Map.copyOf(stored);
    }

    /** The identity of a node without data. */
    public static ClusterIdentity unknown() {
        return new ClusterIdentity(0, Map.of());
    }

    /** Formats an incarnation as it appears in messages, options and backup folders. */
    public static String format(long incarnation) {
        return HexFormat.of().toHexDigits(incarnation);
    }

    public void attach(RunningNode running) {
        node = running;
        isDisputed = false;
    }

    /** Whether the node seems to have bootstrapped by mistake. Its replicas then accept no read and no write. */
    public boolean isDisputed() {
        return isDisputed;
    }

    public void disputed(boolean isOn) {
        isDisputed = isOn;
    }

    public long createdMillis() {
        return createdMillis;
    }

    /** The incarnations that this node knows, by group. */
    public SortedMap<String, Long> incarnations() {
        SortedMap<String, Long> known = new TreeMap<>(stored);
        known.putAll(node.incarnations());
        return known;
    }

    /** What this node sends in its hello. */
    public ClusterOrigin origin() {
        ClusterOrigin.Builder origin = ClusterOrigin.newBuilder().setCreatedMillis(createdMillis);
        incarnations().entrySet().stream()
                .limit(GROUPS_SENT_MAX)
                .forEach(group -> origin.putIncarnations(group.getKey(), group.getValue()));
        return origin.build();
    }

    /** Describes the first group that has another incarnation at a peer; empty if there is none. */
    public Optional<String> conflictWith(ClusterOrigin peer) {
        for (Map.Entry<String, Long> own : incarnations().entrySet()) {
            long other = peer.getIncarnationsOrDefault(own.getKey(), own.getValue());
            if (other != own.getValue()) {
                return Optional.of("group " + own.getKey() + " has incarnation " + format(other) + " there, and "
                        + format(own.getValue()) + " here");
            }
        }
        return Optional.empty();
    }

    /** Whether a peer has the same incarnation of at least one group. */
    public boolean sharesGroupWith(ClusterOrigin peer) {
        return incarnations().entrySet().stream()
                .anyMatch(own -> peer.getIncarnationsOrDefault(own.getKey(), 0) == own.getValue());
    }

    /**
     * Whether a peer that calls as a member cannot be one, because this node has bootstrapped alone and never added
     * another. That also identifies peers which send no incarnations, as older releases do.
     */
    public boolean excludes(ClusterOrigin peer) {
        return createdMillis > 0 && node.isOnlyMember() && !sharesGroupWith(peer);
    }

    /** Reports that an authenticated peer was refused as part of another incarnation. */
    public void refused(Hello hello, String reason) {
        node.refused(hello, reason);
    }
}
