// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import io.meridian.time.NodeClock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's options for one replica, extended with its node's transport.
 *
 * <p>JRaft has one transport factory per process and does not say which node a client is for; but it passes these
 * options to the client.
 */
public final class TransportNodeOptions extends NodeOptions {
    private final PeerTransport transport;
    private final SpareVoters spareVoters;
    private volatile @Nullable PeerRpcClient client;
    private volatile Function<String, PeerId> replicas = PeerTransport::peerId;
    private volatile boolean isStarted;
    private volatile @Nullable String blocked;

    TransportNodeOptions(PeerTransport transport, NodeClock clock) {
        this.spareVoters = new SpareVoters(clock::nanos);
        this.transport = transport;
    }

    PeerTransport transport() {
        return transport;
    }

    public SpareVoters spareVoters() {
        return spareVoters;
    }

    /** Sets the lookup of a node's current Raft id in the group. The default is the node's initial id. */
    public void replicas(Function<String, PeerId> byNode) {
        replicas = byNode;
    }

    /** Stops sending entries and heartbeats to a replica, so that JRaft considers it dead; null for none. */
    public void block(@Nullable PeerId replica) {
        blocked = replica == null ? null : replica.toString();
    }

    boolean isBlocked(String replica) {
        return replica.equals(blocked);
    }

    PeerId replicaOn(String node) {
        return replicas.apply(node);
    }

    /** Starts notifying JRaft of connecting nodes, which it cannot handle before its node has started. */
    public void started() {
        isStarted = true;
    }

    boolean isStarted() {
        return isStarted;
    }

    void client(PeerRpcClient made) {
        client = made;
    }

    /**
     * The highest index that another replica has acknowledged to this leader; 0 if this replica does not lead or does
     * not know. Does not block on JRaft.
     */
    public long acknowledgedIndex(PeerId replica) {
        PeerRpcClient made = client;
        return made == null ? 0 : made.acknowledgedIndex(replica);
    }
}
