// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.OnDemandEdits;
import io.meridian.metadata.Region;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A region that carries out the planner's steps with the real edits of a topology. A node has 1 of each resource. */
final class ModelCluster {
    static final RegionId REGION = new RegionId("us");
    static final GroupId FIRST = new GroupId(REGION, 0);
    static final CapacitySettings SETTINGS =
            new CapacitySettings(Duration.ofSeconds(10), Duration.ofMinutes(10), 1, 1, Set.of(), Set.of());

    final Map<GroupId, List<Tenant>> tenants = new TreeMap<>();
    final Map<NodeId, Duration> down = new HashMap<>();
    final Set<NodeId> behind = new HashSet<>();
    final List<GroupId> leaderless = new ArrayList<>();
    Topology topology;
    private int databases;

    ModelCluster(int nodes) {
        TopologyEdit edit = new TopologyEdit(new Topology(
                "test",
                List.of(new Region(
                        REGION,
                        IntStream.rangeClosed(1, nodes)
                                .mapToObj(ModelCluster::address)
                                .toList()))));
        edit.startRebalancing();
        topology = edit.now();
    }

    static NodeId node(int number) {
        return new NodeId("us-" + number);
    }

    private static NodeAddress address(int number) {
        return new NodeAddress(node(number), REGION, new HostPort("host-" + number, 7400));
    }

    void growTo(int nodes) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(topology);
        for (int number = topology.nodes().size() + 1; number <= nodes; number++) {
            edit.addNode(address(number));
        }
        complete(edit);
    }

    void complete(TopologyEdit edit) {
        topology = ChangeCompletion.completed(edit.build("", "", _ -> true, node -> !down.containsKey(node)));
    }

    List<Tenant> in(GroupId group) {
        return tenants.computeIfAbsent(group, _ -> new ArrayList<>());
    }

    void add(GroupId group, int count, double memory, double load) {
        for (int i = 0; i < count; i++) {
            databases++;
            in(group)
                    .add(new Tenant(
                            databases,
                            "db-" + databases,
                            new Resources(memory, memory, memory / 10, load),
                            true,
                            Set.of()));
        }
    }

    void replaceAll(UnaryOperator<Tenant> change) {
        tenants.values().forEach(all -> all.replaceAll(change));
    }

    RebalancePlan plan(int stepsMax) {
        Map<NodeId, ClusterLoad.Machine> nodes = new HashMap<>();
        topology.nodes()
                .forEach(node -> nodes.put(
                        node.id(),
                        new ClusterLoad.Machine(
                                new Resources(1, 1, 1, 1), !behind.contains(node.id()), Duration.ZERO)));
        down.forEach((node, time) -> nodes.put(node, new ClusterLoad.Machine(Resources.NONE, false, time)));
        return Planner.plan(new ClusterLoad(topology, nodes, tenants, leaderless), SETTINGS, _ -> true, stepsMax);
    }

    /** Like the rebalancer, plans again after each step. */
    List<Step> settle() throws RefusedException {
        return settle(1);
    }

    List<Step> settle(int stepsPerPlan) throws RefusedException {
        List<Step> done = new ArrayList<>();
        for (List<Step> next = plan(stepsPerPlan).steps();
                !next.isEmpty();
                next = plan(stepsPerPlan).steps()) {
            for (Step step : next) {
                apply(step);
            }
            done.addAll(next);
            assertThat(done.size()).isLessThan(100 + 2 * databases);
        }
        return done;
    }

    private void apply(Step step) throws RefusedException {
        TopologyEdit edit = new TopologyEdit(topology);
        switch (step) {
            case Step.FitReplicas _ -> {
                edit.fitReplicas(node -> !down.containsKey(node), Set.of());
                complete(edit);
            }
            case Step.MoveReplica move -> {
                edit.moveReplica(move.group(), move.from(), move.to());
                complete(edit);
            }
            case Step.MoveDatabase move -> {
                if (move.added().isPresent()) {
                    Step.NewGroup added = move.added().get();
                    topology = OnDemandEdits.begun(
                            OnDemandEdits.addedLike(
                                    topology,
                                    topology.group(move.source()),
                                    added.voters(),
                                    added.learners(),
                                    4,
                                    Set.of(),
                                    _ -> Optional.empty()),
                            move.target());
                }
                Tenant moved = in(move.source()).stream()
                        .filter(tenant -> tenant.id() == move.id())
                        .findFirst()
                        .orElseThrow();
                assertThat(moved.formerGroups()).doesNotContain(move.target());
                in(move.source()).remove(moved);
                in(move.target()).add(moved.leaving(move.source()));
            }
        }
    }

    /** The nodes' utilizations, computed without the planner's model. */
    DoubleSummaryStatistics use(Resource resource) {
        return topology.nodes().stream()
                .mapToDouble(node -> topology.groupsOn(node.id()).stream()
                        .flatMap(group -> in(group.id()).stream())
                        .mapToDouble(tenant -> tenant.demand().of(resource))
                        .sum())
                .summaryStatistics();
    }
}
