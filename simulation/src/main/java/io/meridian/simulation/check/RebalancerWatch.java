// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.pin.Pins;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks what the rebalancer does to the databases' placements, while nobody else asks for another. */
public final class RebalancerWatch {
    private static final Duration REPLACEMENT_TIMEOUT = Duration.ofMinutes(2);
    private static final int REPLICAS_PER_REGION = 3;

    /** With these, the operator asks for other voters or groups. The checks restart afterwards. */
    private static final List<Action> PLACING = List.of(
            Action.MOVE,
            Action.PLACE_PREFIX,
            Action.CANCEL_MOVE,
            Action.CHANGE_MEMBERS,
            Action.REPLACE_VOTERS,
            Action.LIMIT_REPLICAS,
            Action.SWITCHOVER);

    /** These take effect at any later time. */
    private static final List<Action> RELOCATING = List.of(Action.RELOCATE, Action.CHANGE_SURVIVAL);

    /** These may make a node that runs seem lost. */
    private static final Set<Action> HIDING = Set.of(
            Action.NODE_PARTITION,
            Action.ONE_WAY_PARTITION,
            Action.PARTIAL_PARTITION,
            Action.BROKEN_LINKS,
            Action.SLOW_LINK,
            Action.STALL,
            Action.STUTTER,
            Action.PAUSED_LEADER,
            Action.FAILED_SYNC,
            Action.SLOW_SYNC);

    private final Plan plan;
    private final Cluster cluster;
    private final History history;
    private final Map<GroupId, Group> groups = new HashMap<>();
    private final Map<Database, List<Group>> visited = new HashMap<>();
    private final Map<Database, Placement> placements = new HashMap<>();

    private final Map<GroupId, Set<NodeId>> pinnedVoters = new HashMap<>();

    private boolean hasBeenOn;
    private long resetNanos;

    /** @param replicas by region, and at most three */
    private record Placement(RegionId home, int voters, boolean survivesRegion, Map<String, Integer> replicas) {}

    public RebalancerWatch(Plan plan, Cluster cluster, History history) {
        this.plan = plan;
        this.cluster = cluster;
        this.history = history;
    }

    /** A database keeps its regions, and its numbers of voters and replicas. */
    public void requirePlacements(Topology topology, List<Database> databases) {
        hasBeenOn |= topology.isRebalancing();
        if (history.activities().hasHappenedSince(resetNanos, PLACING)) {
            List.of(groups, visited, placements, pinnedVoters).forEach(Map::clear);
            resetNanos = cluster.scheduler().nowNanos();
            return;
        }
        if (!plan.has(Action.REBALANCE)
                || history.activities().hasHappenedSince(0, RELOCATING)
                || !history.isUnbroken()
                || topology.isChanging()) {
            return;
        }
        for (Database database : databases.stream().filter(Database::exists).toList()) {
            cluster.groupOf(database)
                    .filter(group -> !group.isStarting() && !group.isOnlyForMetadata())
                    .ifPresent(group -> {
                        Map<String, Integer> replicas = new TreeMap<>();
                        group.nodes()
                                .forEach(node -> replicas.merge(
                                        cluster.machine(node.name()).region(),
                                        1,
                                        (count, _) -> Math.min(REPLICAS_PER_REGION, count + 1)));
                        Placement now =
                                new Placement(group.home(), group.voters().size(), group.survivesRegion(), replicas);
                        Placement first = placements.computeIfAbsent(database, _ -> now);
                        requirePinsKept(topology, group);
                        requireAllowedMove(topology, database, group);
                        if (!now.home().equals(first.home())
                                || now.voters() < first.voters()
                                || now.survivesRegion() != first.survivesRegion()
                                || !now.replicas()
                                        .keySet()
                                        .equals(first.replicas().keySet())
                                || first.replicas().entrySet().stream()
                                        .anyMatch(region ->
                                                replicas.getOrDefault(region.getKey(), 0) < region.getValue())) {
                            throw Invariant.MEMBERS.violated(
                                    database + " had " + first + ", and has " + now + " in " + group.id());
                        }
                    });
        }
    }

    /** A pinned group keeps its voters, except lost ones. A pinned node gets no replica, and is not replaced. */
    private void requirePinsKept(Topology topology, Group group) {
        Pins pins = new Pins(topology);
        Group first = groups.computeIfAbsent(group.id(), _ -> group);
        for (NodeId node : pins.nodes()) {
            boolean isLimited =
                    topology.replicasMax(topology.node(node).region()).isPresent();
            if ((group.isVoter(node) && !first.isVoter(node)) || (isLimited && group.isOn(node) && !first.isOn(node))) {
                throw Invariant.MEMBERS.violated("the pinned node " + node + " gets a replica of " + group.id());
            }
            if (first.isOn(node)
                    && !group.isOn(node)
                    && cluster.machine(node.name()).isHeld()) {
                throw Invariant.MEMBERS.violated("the pinned node " + node + " is replaced in " + group.id());
            }
        }
        if (topology.record().hasRebalancing() && pins.groups().contains(group.id())) {
            Set<NodeId> chosen = pinnedVoters.computeIfAbsent(group.id(), _ -> new HashSet<>(group.voters()));
            chosen.removeIf(voter -> cluster.machine(voter.name()).downNanos() > 0
                    || plan.steps().stream().map(Step::action).anyMatch(HIDING::contains));
            if (!group.voters().containsAll(chosen)) {
                throw Invariant.MEMBERS.violated(
                        "the pinned group " + group.id() + " had " + chosen + ", and has " + group.voters());
            }
        }
    }

    /** A database stays in its group if it is pinned or dedicated, or the rebalancer is off. It returns to none. */
    private void requireAllowedMove(Topology topology, Database database, Group group) {
        List<Group> earlier = visited.computeIfAbsent(database, _ -> new ArrayList<>(List.of(group)));
        if (earlier.getLast().id().equals(group.id())) {
            return;
        }
        boolean isPinned = cluster.find(database.uuid())
                .filter(found -> new Pins(topology).databases().contains(found.id()))
                .isPresent();
        // A metadata group that is spread gives its databases away.
        boolean isEvacuated =
                earlier.getLast().id().equals(topology.metadataGroup().id())
                        && topology.metadataGroup().isOnlyForMetadata();
        if (!isEvacuated
                && (isPinned
                        || !hasBeenOn
                        || !earlier.getLast().admits("")
                        || !group.admits("")
                        || earlier.stream()
                                .anyMatch(left -> left.id().equals(group.id())
                                        && left.lineage().getSince()
                                                == group.lineage().getSince()))) {
            throw Invariant.MEMBERS.violated((isPinned ? "the pinned " : "") + database + " must not move to "
                    + group.id() + " after " + earlier.stream().map(Group::id).toList());
        }
        earlier.add(group);
    }

    /** Waits until the rebalancer has given the votes of a node that stays down to others of its region. */
    public void requireReplacements() {
        Predicate<Machine> isPinned = node -> cluster.topology().stream()
                .anyMatch(known -> new Pins(known).nodes().contains(new NodeId(node.name())));
        for (Machine broken : cluster.machines().stream()
                .filter(Machine::isHeld)
                .filter(isPinned.negate())
                .toList()) {
            long others = cluster.machinesOf(broken.region()).stream()
                    .filter(node -> node.isServing() && cluster.isMember(node))
                    .filter(isPinned.negate())
                    .count();
            BooleanSupplier isReplaced = () -> cluster.topology().stream()
                    .flatMap(known -> known.groups().stream())
                    .noneMatch(group -> group.isVoter(new NodeId(broken.name())));
            if (others >= REPLICAS_PER_REGION
                    && history.isUnbroken()
                    && Stream.concat(PLACING.stream(), RELOCATING.stream()).noneMatch(plan::has)
                    && cluster.topology().filter(Topology::isRebalancing).isPresent()
                    && !cluster.scheduler().await(isReplaced, REPLACEMENT_TIMEOUT)) {
                throw Invariant.MEMBERS.violated("the rebalancer does not replace " + broken);
            }
        }
    }
}
