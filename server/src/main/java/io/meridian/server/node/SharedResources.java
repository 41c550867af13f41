// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.metadata.NodeAddress;
import io.meridian.queue.destination.ProcessPorts;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.peer.LinkDelay;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.TransportThreads;
import io.meridian.time.NodeClock;

/**
 * The resources that the nodes of one process share.
 *
 * @param addresses the peer addresses; a node adds its own once it listens
 * @param ports those on which the nodes listen, and to which the queue must not deliver
 * @param delay simulated latency between nodes
 * @param nodes how many nodes share the heap
 * @param clock the source of time for all of the node's components
 */
public record SharedResources(
        PeerAddresses addresses,
        ProcessPorts ports,
        LinkDelay delay,
        TransportThreads peerThreads,
        EventLoops loops,
        int nodes,
        NodeClock clock) {
    /** The resources for a process with a single node. */
    public static SharedResources of(NodeConfig config, NodeClock clock) {
        PeerAddresses addresses = new PeerAddresses();
        for (NodeAddress node : config.topology().nodes()) {
            addresses.put(node.id().name(), node.peer().host(), node.peer().port());
        }
        return new SharedResources(
                addresses,
                new ProcessPorts(),
                LinkDelay.NONE,
                TransportThreads.start(Math.max(1, config.eventLoops() / 2)),
                EventLoops.start(config.eventLoops(), config.transport()),
                1,
                clock);
    }

    /** One node's share of the heap. */
    long heapBytes() {
        return Runtime.getRuntime().maxMemory() / nodes;
    }
}
