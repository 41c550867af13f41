// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks each change of a group's voters, and what the rebalancer does to the databases' placements. */
public final class MemberWatch {
    /** By then every node has noticed that another is down. */
    private static final long NOTICED_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final Duration REPLACEMENT_TIMEOUT = Duration.ofMinutes(2);
    private static final int REPLICAS_PER_REGION = 3;

    /** With these, the operator or an owner asks for other voters or regions. */
    private static final List<Action> PLACING = List.of(
            Action.MOVE,
            Action.PLACE_PREFIX,
            Action.CANCEL_MOVE,
            Action.CHANGE_MEMBERS,
            Action.LIMIT_REPLICAS,
            Action.SWITCHOVER,
            Action.RELOCATE,
            Action.CHANGE_SURVIVAL,
            Action.FAILOVER,
            Action.RESTORE_CLUSTER);

    /** These ask for other voters, make one be rebuilt, or have them change one at a time. */
    private static final List<Action> ENDING_SPREAD = List.of(
            Action.UPGRADE,
            Action.CHANGE_MEMBERS,
            Action.SWITCHOVER,
            Action.RELOCATE,
            Action.CHANGE_SURVIVAL,
            Action.LOST_DISK,
            Action.DAMAGED_REPLICA,
            Action.MISSING_VOLUME);

    /** With these, voters may lack records without any change. */
    private static final List<Action> LOSING_RECORDS = List.of(
            Action.LOST_DISK,
            Action.DAMAGED_REPLICA,
            Action.MISSING_VOLUME,
            Action.FULL_DISK,
            Action.DELETE,
            Action.RESTORE_DATABASE);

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
    private final Map<String, Set<String>> voters = new HashMap<>();
    private final Map<Database, Placement> placements = new HashMap<>();

    private final Map<Database, GroupId> pinnedGroups = new HashMap<>();
    private final Map<GroupId, Set<NodeId>> pinnedVoters = new HashMap<>();

    /** @param replicas by region, and at most three */
    private record Placement(RegionId home, int voters, boolean survivesRegion, Map<String, Integer> replicas) {}

    public MemberWatch(Plan plan, Cluster cluster, History history) {
        this.plan = plan;
        this.cluster = cluster;
        this.history = history;
    }

    /** Checks the voters of a configuration that a leader appends. */
    void configured(String raftGroup, List<String> names, DurabilityWatch durability) {
        Set<String> now = new TreeSet<>(names);
        Set<String> before = voters.put(raftGroup, now);
        if (before == null || before.equals(now) || !history.isUnbroken()) {
            return;
        }
        if (hasMajority(before) && !hasMajority(now)) {
            throw Invariant.MEMBERS.violated(
                    raftGroup + " goes from " + before + " to " + now + ", of which too many are down");
        }
        if (!now.containsAll(before) && LOSING_RECORDS.stream().noneMatch(plan::has)) {
            durability.beforeRemoval(Disk.groupOf(Path.of(raftGroup)), before, now);
        }
        if (isSpread(before) && !isSpread(now) && ENDING_SPREAD.stream().noneMatch(plan::has)) {
            throw Invariant.SURVIVAL.violated(
                    raftGroup + " goes from " + before + " to " + now + ", which depend on one region");
        }
    }

    private boolean hasMajority(Set<String> names) {
        return 2
                        * names.stream()
                                .filter(name -> cluster.machine(name).downNanos() < NOTICED_NANOS)
                                .count()
                > names.size();
    }

    private boolean isSpread(Set<String> names) {
        return cluster.regions().stream()
                .allMatch(region -> 2
                                * names.stream()
                                        .filter(name ->
                                                cluster.machine(name).region().equals(region))
                                        .count()
                        < names.size());
    }

    /**
     * While nobody asks for another placement, a database keeps its regions, and its numbers of voters and replicas.
     */
    public void requirePlacements(Topology topology, List<Database> databases) {
        if (!plan.has(Action.REBALANCE)
                || PLACING.stream().anyMatch(plan::has)
                || !history.isUnbroken()
                || topology.isChanging()) {
            return;
        }
        for (Database database : databases.stream().filter(Database::exists).toList()) {
            cluster.groupOf(database).filter(group -> !group.isStarting()).ifPresent(group -> {
                Map<String, Integer> replicas = new TreeMap<>();
                group.nodes()
                        .forEach(node -> replicas.merge(
                                cluster.machine(node.name()).region(),
                                1,
                                (count, _) -> Math.min(REPLICAS_PER_REGION, count + 1)));
                Placement now = new Placement(group.home(), group.voters().size(), group.survivesRegion(), replicas);
                Placement first = placements.computeIfAbsent(database, _ -> now);
                requireChoicesKept(topology, database, group);
                if (!now.home().equals(first.home())
                        || now.voters() < first.voters()
                        || now.survivesRegion() != first.survivesRegion()
                        || !now.replicas().keySet().equals(first.replicas().keySet())
                        || first.replicas().entrySet().stream()
                                .anyMatch(region -> replicas.getOrDefault(region.getKey(), 0) < region.getValue())) {
                    throw Invariant.MEMBERS.violated(
                            database + " had " + first + ", and has " + now + " in " + group.id());
                }
            });
        }
    }

    /** A pinned group keeps its voters, except lost ones. A pinned database stays in its group. */
    private void requireChoicesKept(Topology topology, Database database, Group group) {
        var pins = topology.record().getRebalancing();
        if (topology.record().getGroupsList().stream()
                .anyMatch(known ->
                        known.getIsPinned() && known.getId().equals(group.id().toString()))) {
            Set<NodeId> chosen = pinnedVoters.computeIfAbsent(group.id(), _ -> new HashSet<>(group.voters()));
            chosen.removeIf(voter -> cluster.machine(voter.name()).downNanos() > 0
                    || plan.steps().stream().map(Step::action).anyMatch(HIDING::contains));
            if (!group.voters().containsAll(chosen)) {
                throw Invariant.MEMBERS.violated(
                        "the pinned group " + group.id() + " had " + chosen + ", and has " + group.voters());
            }
        }
        if (cluster.find(database.uuid())
                        .filter(found -> pins.getPinnedDatabasesList().contains(found.id()))
                        .isPresent()
                && !pinnedGroups.computeIfAbsent(database, _ -> group.id()).equals(group.id())) {
            throw Invariant.MEMBERS.violated("the pinned " + database + " has moved to " + group.id());
        }
    }

    /** Waits until each database that should survive a region has its voters spread, by this class's own count. */
    public void requireSpread(List<Database> surviving) {
        Supplier<List<Group>> exposed = () -> surviving.stream()
                .flatMap(database -> cluster.groupOf(database).stream())
                .filter(group ->
                        !isSpread(group.voters().stream().map(NodeId::name).collect(Collectors.toSet())))
                .toList();
        if (cluster.machines().stream().noneMatch(Machine::isHeld)
                && !cluster.scheduler().await(() -> exposed.get().isEmpty(), REPLACEMENT_TIMEOUT)) {
            throw Invariant.SURVIVAL.violated("these groups depend on one region: " + exposed.get());
        }
    }

    /** Waits until the rebalancer has given the votes of a node that stays down to others of its region. */
    public void requireReplacements() {
        for (Machine broken :
                cluster.machines().stream().filter(Machine::isHeld).toList()) {
            long others = cluster.machinesOf(broken.region()).stream()
                    .filter(node -> node.isServing() && cluster.isMember(node))
                    .count();
            BooleanSupplier isReplaced = () -> cluster.topology().stream()
                    .flatMap(known -> known.groups().stream())
                    .noneMatch(group -> group.isVoter(new NodeId(broken.name())));
            if (others >= REPLICAS_PER_REGION
                    && PLACING.stream().noneMatch(plan::has)
                    && cluster.topology().filter(Topology::isRebalancing).isPresent()
                    && !cluster.scheduler().await(isReplaced, REPLACEMENT_TIMEOUT)) {
                throw Invariant.MEMBERS.violated("the rebalancer does not replace " + broken);
            }
        }
    }
}
