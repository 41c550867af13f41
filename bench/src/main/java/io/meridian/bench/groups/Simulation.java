// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.groups;

import io.meridian.bench.system.MeridianRegion;
import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Seeding;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.VoteBalancer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Grows a region from three nodes with the topology edits of the admin operations, and estimates at each size the write
 * throughput at which the busiest node saturates one core.
 *
 * <p>Only CPU time is modelled, and a write costs the same at every size. Disk, network, memory, heartbeats and writes
 * through a node other than the leader can only lower the figures.
 */
final class Simulation {
    static final int NODES_MIN = 3;
    static final String HEADING = "NODES  GROUPS  MOST VOTES  MOST LEADS   WRITES/S   RATIO   WITH ALL REPLICAS";

    /** The number of replicas per group when replicas are limited: only the voters. */
    static final int REPLICAS = 3;

    private static final RegionId HOME = new RegionId(MeridianRegion.HOME);

    private Simulation() {}

    /**
     * The estimate for one region size.
     *
     * @param votesMax the most groups in which one node votes; leadsMax is the most that one node leads
     * @param perSecond with {@link #REPLICAS} replicas per group
     * @param perSecondWithAll with a replica of every group on every node
     */
    record Size(int nodes, int groups, int votesMax, int leadsMax, double perSecond, double perSecondWithAll) {
        /** @param base the size that the ratios are relative to */
        String line(Size base) {
            return String.format(
                    Locale.ROOT,
                    "%5d  %6d  %10d  %10d  %,9.0f  %6.2f  %18.2f",
                    nodes,
                    groups,
                    votesMax,
                    leadsMax,
                    perSecond,
                    perSecond / base.perSecond,
                    perSecondWithAll / base.perSecond);
        }
    }

    /** The initial topology of a region whose nodes are named as in {@link MeridianRegion}. */
    static Topology seeded(int nodes, int groups) {
        Region region = new Region(
                HOME, IntStream.rangeClosed(1, nodes).mapToObj(Simulation::node).toList());
        return new Topology("bench", List.of(region), new Seeding(Map.of(HOME, groups), Map.of()));
    }

    private static NodeAddress node(int number) {
        return new NodeAddress(new NodeId(HOME + "-" + number), HOME, new HostPort("127.0.0.1", number));
    }

    /** Estimates the region at three nodes, at each doubling, and at the final size. */
    static List<Size> grow(Costs costs, int nodes, int nodesPerGroup) throws RefusedException {
        Topology topology = limited(seeded(NODES_MIN, NODES_MIN / nodesPerGroup), OptionalInt.of(REPLICAS));
        List<Size> sizes = new ArrayList<>(List.of(sizeOf(topology, costs)));
        while (topology.nodes().size() < nodes) {
            int doubled = 2 * topology.nodes().size();
            // Skip a size that is just below the final one.
            int next = 4 * doubled > 3 * nodes ? nodes : doubled;
            topology = grown(topology, next, Math.min(Seeding.GROUPS_MAX, next / nodesPerGroup));
            sizes.add(sizeOf(topology, costs));
        }
        return sizes;
    }

    /** The topology after {@code admin limit-replicas}. */
    static Topology limited(Topology before, OptionalInt replicas) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        edit.limitReplicas(HOME, replicas);
        return ChangeCompletion.completed(edit.build("limit", "", _ -> true));
    }

    private static Topology grown(Topology before, int nodes, int groups) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(before);
        for (int number = before.nodes().size() + 1; number <= nodes; number++) {
            edit.addNode(node(number));
        }
        for (int count = before.groups().size(); count < groups; count++) {
            var _ = edit.addGroup(HOME, List.of(), _ -> true);
        }
        Topology now;
        do {
            now = ChangeCompletion.completed(edit.build("grow", "", _ -> true));
            edit = new TopologyEdit(now);
        } while (edit.balanceOnce(List.of(HOME), _ -> true));
        return now;
    }

    private static Size sizeOf(Topology topology, Costs costs) throws RefusedException {
        Topology whole = limited(topology, OptionalInt.empty());
        VoteBalancer votes = new VoteBalancer(topology);
        List<NodeId> nodes = topology.nodes().stream().map(NodeAddress::id).toList();
        List<NodeId> leaders = topology.groups().stream()
                .map(group -> Costs.leaderOf(group, topology))
                .toList();
        return new Size(
                nodes.size(),
                leaders.size(),
                nodes.stream().mapToInt(votes::of).max().orElseThrow(),
                nodes.stream()
                        .mapToInt(node -> Collections.frequency(leaders, node))
                        .max()
                        .orElseThrow(),
                1e6 / costs.ofBusiest(topology, topology.groups()),
                1e6 / costs.ofBusiest(whole, whole.groups()));
    }
}
