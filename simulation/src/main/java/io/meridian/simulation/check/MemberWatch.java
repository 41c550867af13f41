// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks each election, and each change of a group's voters. */
public final class MemberWatch {
    /** By then every node has noticed that another is down. */
    private static final long NOTICED_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final Duration SPREAD_TIMEOUT = Duration.ofMinutes(2);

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

    private final Plan plan;
    private final Cluster cluster;
    private final History history;
    private final Map<String, Set<String>> voters = new HashMap<>();
    private final Map<Term, String> leaders = new HashMap<>();

    private record Term(long incarnation, long number) {}

    public MemberWatch(Plan plan, Cluster cluster, History history) {
        this.plan = plan;
        this.cluster = cluster;
        this.history = history;
    }

    /** Raft's election safety must also hold across a failover, because logs are compared by their terms. */
    void elected(String node, long incarnation, long term) {
        String first = leaders.putIfAbsent(new Term(incarnation, term), node);
        if (incarnation != 0 && first != null && !first.equals(node)) {
            throw Invariant.MEMBERS.violated(first + " and " + node + " both lead in term " + term);
        }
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
            requireReplacementFirst(Disk.groupOf(Path.of(raftGroup)), before, now, durability);
        }
        if (isSpread(before) && !isSpread(now) && ENDING_SPREAD.stream().noneMatch(plan::has)) {
            throw Invariant.SURVIVAL.violated(
                    raftGroup + " goes from " + before + " to " + now + ", which depend on one region");
        }
    }

    /** A group has fewer voters than it should only because one does not respond, and then it keeps two. */
    private void requireReplacementFirst(
            String group, Set<String> before, Set<String> now, DurabilityWatch durability) {
        List<String> wanted = cluster.machine(
                        cluster.scheduler().currentProcess().name())
                .node()
                .flatMap(leader -> leader.serving().store().replica(group))
                .map(replica -> replica.membership().voters())
                .orElse(List.of());
        boolean doAllRespond =
                before.stream().allMatch(name -> cluster.machine(name).isServing())
                        && history.activities().isCalmSince(cluster.scheduler().nowNanos() - 2 * NOTICED_NANOS);
        if (now.size() < Math.min(wanted.size(), before.size()) && (doAllRespond || now.size() == 1)) {
            throw Invariant.MEMBERS.violated(
                    group + " goes from " + before + " to " + now + ", but should have the voters " + wanted);
        }
        if (doAllRespond && !wanted.isEmpty()) {
            Set<String> leaving = new TreeSet<>(before);
            leaving.removeAll(now);
            durability.beforeOrderlyRemoval(group, leaving, wanted);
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

    /** Waits until each database that should survive a region has its voters spread, by this class's own count. */
    public void requireSpread(List<Database> surviving) {
        Supplier<List<Group>> exposed = () -> surviving.stream()
                .flatMap(database -> cluster.groupOf(database).stream())
                .filter(group ->
                        !isSpread(group.voters().stream().map(NodeId::name).collect(Collectors.toSet())))
                .toList();
        if (cluster.machines().stream().noneMatch(Machine::isHeld)
                && !cluster.scheduler().await(() -> exposed.get().isEmpty(), SPREAD_TIMEOUT)) {
            throw Invariant.SURVIVAL.violated("these groups depend on one region: " + exposed.get());
        }
    }
}
