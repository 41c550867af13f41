// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.NodeRecord;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.common.Membership;
import io.meridian.store.files.StoreException;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.transport.PeerRegions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Reconciles the node's replicas and peer addresses with the topology. Thread-safe. */
final class NodeReplicas {
    private final NodeConfig config;
    private final Store store;
    private final PeerAddresses addresses;
    private final PeerRegions regions;
    private final Map<String, io.meridian.engine.entry.Replica> byGroup = new ConcurrentHashMap<>();
    // Guarded by the monitor.
    private final List<Listener> listeners = new ArrayList<>();

    /** Notified of added and dropped replicas, one call at a time. */
    interface Listener {
        /** A late replica was assigned while the node was running, so no client depends on it yet. */
        void added(Replica replica, boolean isLate);

        void dropped(String group);
    }

    NodeReplicas(NodeConfig config, Store store, PeerAddresses addresses, PeerRegions regions) {
        this.config = config;
        this.store = store;
        this.addresses = addresses;
        this.regions = regions;
        store.repair().limitRate(config.raft().repairBytesPerSecond());
        store.sleep().cold().skipUnreadable(config.raft().skipsUnreadableValues());
        // Replicas replay their logs before the router, and with it the live catalog, exists.
        store.sleep().rules(new SleepRules(config, config.databases().newCatalog()));
    }

    /** The other regions, as the transport knows them. */
    PeerRegions regions() {
        return regions;
    }

    /** A live view of the running replicas, by group name. */
    Map<String, io.meridian.engine.entry.Replica> byGroup() {
        return byGroup;
    }

    /** Notifies the listener of each running replica, and of later changes. */
    synchronized void listen(Listener listener) {
        listeners.add(listener);
        store.replicas().forEach(replica -> listener.added(replica, false));
    }

    /** Updates an address book to exactly the nodes of a topology. */
    static void learnAddresses(Topology topology, PeerAddresses addresses) {
        for (NodeRecord node : topology.record().getNodesList()) {
            // For seed nodes the address book wins: it has the configured addresses, or the ephemeral ports that nodes
            // bound.
            if (node.getIsAdded() || addresses.find(node.getName()).isEmpty()) {
                HostPort peer = HostPort.parse(node.getPeer());
                addresses.put(node.getName(), peer.host(), peer.port());
            }
        }
        addresses.nodes().stream()
                .filter(node -> topology.regionOf(node).isEmpty())
                .forEach(addresses::remove);
    }

    /** Starts, reconfigures and drops replicas; blocks until new ones have loaded their data. */
    synchronized void follow(Topology topology) throws StoreException {
        learnAddresses(topology, addresses);
        regions.set(
                topology.nodes().stream()
                        .collect(Collectors.toMap(
                                node -> node.id().name(), node -> node.region().name())),
                config.raft().mayRelay());
        for (Replica replica : store.replicas()) {
            long since = replica.membership().lineage().getSince();
            if (topology.findGroup(GroupId.parse(replica.group()))
                    .filter(group -> group.lineage().getSince() == since)
                    .isEmpty()) {
                listeners.forEach(listener -> listener.dropped(replica.group()));
                byGroup.remove(replica.group());
                store.drop(replica);
            }
        }
        for (Group group : topology.groups()) {
            Membership members = new Membership(
                    group.id().toString(),
                    names(group.voters()),
                    names(group.learners()),
                    topology.version(),
                    group.lineage(),
                    names(topology.departingFrom(group)));
            Optional<Replica> running = store.replica(members.group());
            if (!group.isOn(config.node())) {
                if (byGroup.remove(members.group()) != null) {
                    listeners.forEach(listener -> listener.dropped(members.group()));
                }
                store.release(members, topology.metadataEpoch());
            } else if (running.isPresent()) {
                running.get().members().setDesired(members, preferredLeader(group, topology));
            } else {
                Replica started = store.start(members, preferredLeader(group, topology));
                byGroup.put(members.group(), started);
                listeners.forEach(listener -> listener.added(started, true));
            }
        }
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    /** The configured leader; else the topology's; else, if voters span regions, the first voter in the home region. */
    private Optional<String> preferredLeader(Group group, Topology topology) {
        List<NodeId> atHome = group.voters().stream()
                .filter(voter -> topology.node(voter).region().equals(group.home()))
                .toList();
        return config.preferredLeader(group.home())
                .filter(group::isVoter)
                .or(() -> topology.leaderOf(group.id()))
                .or(() ->
                        atHome.size() < group.voters().size() ? atHome.stream().findFirst() : Optional.empty())
                .map(NodeId::name);
    }
}
