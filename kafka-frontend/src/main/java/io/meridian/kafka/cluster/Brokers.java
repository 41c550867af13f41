// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The brokers that one client is told of: the nodes of the region that it has asked, as far as they are up.
 *
 * <p>A broker's id is derived from its address, so all nodes agree on it without storing it. Nodes that share an
 * address are one broker, because librdkafka confuses brokers that differ only in their ids.
 *
 * @param self the one that the client has asked
 * @param all in order of their ids; never empty
 * @param leaders those among which the database's partitions are spread; never empty
 * @param replicas those that have a replica of the database, or all if none has
 */
public record Brokers(Broker self, List<Broker> all, List<Broker> leaders, List<Broker> replicas) {
    /** Java's consumer names its coordinator {@code Integer.MAX_VALUE - id}, which must not be another id. */
    private static final int IDS = 1_000_000;

    /** More replicas in Metadata would only make it larger. */
    private static final int REPLICAS_LISTED_MAX = 3;

    /**
     * A node that may be up, and has an address.
     *
     * @param leads whether it leads the database's main group
     */
    record Member(HostPort address, boolean hasReplica, boolean leads) {}

    /** A node without a configured address advertises only itself, at the address that the client has connected to. */
    public static Brokers of(KafkaNode node, KafkaCall call) {
        Topology topology = node.topology().get();
        NodeId self = new NodeId(node.router().self());
        String groupName = call.session().raftGroup();
        Optional<Group> group = topology.findGroup(GroupId.parse(groupName));
        String leader = node.router().leaderOf(groupName).orElse("");
        Map<NodeId, HostPort> addresses = new HashMap<>();
        for (NodeAddress each : topology.nodesOf(new RegionId(node.router().region()))) {
            Optional.ofNullable(node.addresses().get(each.id()))
                    .ifPresent(address -> addresses.put(each.id(), address));
        }
        InetSocketAddress local = call.localAddress();
        addresses.putIfAbsent(self, new HostPort(local.getAddress().getHostAddress(), local.getPort()));
        List<Member> members = new ArrayList<>();
        boolean isCutOff = node.router().cutOffDetector().reason().isPresent();
        addresses.forEach((id, address) -> {
            if (id.equals(self) || node.isConnected().test(id)) {
                boolean hasReplica = group.filter(known -> known.isOn(id)).isPresent() && !topology.isLeaving(id);
                members.add(new Member(address, hasReplica, id.name().equals(leader)));
            } else if (isCutOff) {
                // Clients forget unlisted brokers, and could then never leave. It may be down, so it gets no partition.
                members.add(new Member(address, false, false));
            }
        });
        return of(Objects.requireNonNull(addresses.get(self)), addresses.values(), members);
    }

    /** @param addresses also of the nodes that are down, so that no id depends on which are up */
    static Brokers of(HostPort self, Collection<HostPort> addresses, List<Member> members) {
        Map<HostPort, Broker> byAddress = number(addresses);
        Function<Predicate<Member>, List<Broker>> select = wanted -> members.stream()
                .filter(wanted)
                .map(member -> Objects.requireNonNull(byAddress.get(member.address)))
                .distinct()
                .sorted(Comparator.comparingInt(Broker::id))
                .toList();
        List<Broker> all = select.apply(_ -> true);
        List<Broker> withReplica = select.apply(member -> member.hasReplica || member.leads);
        List<Broker> replicas = withReplica.isEmpty() ? all : withReplica;
        List<Broker> leader = select.apply(Member::leads);
        return new Brokers(
                Objects.requireNonNull(byAddress.get(self)), all, leader.isEmpty() ? replicas : leader, replicas);
    }

    private static Map<HostPort, Broker> number(Collection<HostPort> addresses) {
        Map<HostPort, Broker> brokers = new HashMap<>();
        Set<Integer> taken = new HashSet<>();
        addresses.stream()
                .distinct()
                .sorted(Comparator.comparing(HostPort::toString))
                .forEach(address -> {
                    int id = Math.floorMod(address.toString().hashCode(), IDS);
                    while (!taken.add(id)) {
                        id++;
                    }
                    brokers.put(address, new Broker(id, address.host(), address.port()));
                });
        return brokers;
    }

    /** The broker that is named as the controller, and as the coordinator of all groups and transactions. */
    public Broker coordinator(int database) {
        return leaders.get(Math.floorMod(database, leaders.size()));
    }

    /** Whether this broker is the coordinator. Clients ask all brokers for a list, so only that one may answer. */
    public static boolean isCoordinator(KafkaNode node, KafkaCall call) {
        Brokers brokers = of(node, call);
        return brokers.self.equals(brokers.coordinator(call.session().access().databaseId()));
    }

    /** Whether Metadata names this broker as a replica of a partition. */
    public boolean isReplicaOf(Topic topic, int partition) {
        return replicasOf(topic, partition).contains(self.id());
    }

    /** The ids of a partition's replicas, starting with its leader. */
    List<Integer> replicasOf(Topic topic, int partition) {
        int first = replicas.indexOf(leaders.get(Math.floorMod(topic.number() + partition, leaders.size())));
        return IntStream.range(first, first + Math.min(replicas.size(), REPLICAS_LISTED_MAX))
                .mapToObj(index -> replicas.get(index % replicas.size()).id())
                .toList();
    }
}
