// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.control.controller.AutomaticChanges;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Plans the rebalancer's steps: first it replaces lost nodes, then it balances. Deterministic, and for one use. */
final class Planner {
    /** A replacement may fill a node's memory, because the nodes of a cache are always full. */
    private static final double REPLACEMENT_MEMORY_MAX = 1.05;

    /**
     * After this many surveys without an answer from the node that was to get a replica, the replica goes elsewhere.
     */
    private static final int ABANDON_AFTER_INTERVALS = 2;

    private final ClusterLoad load;
    private final CapacitySettings settings;
    private final List<Step> steps = new ArrayList<>();
    private ClusterModel model;

    private Planner(ClusterLoad load, CapacitySettings settings) {
        this.load = load;
        this.settings = settings;
        this.model = new ClusterModel(load);
    }

    /** Plans up to a number of steps. Replacements need no rest. */
    static RebalancePlan plan(ClusterLoad load, CapacitySettings settings, Predicate<Step> isAllowed, int stepsMax) {
        Planner planner = new Planner(load, settings);
        Optional<String> obstacle = planner.addSteps(isAllowed, stepsMax);
        return new RebalancePlan(
                List.copyOf(planner.steps),
                planner.steps.size() < stepsMax,
                obstacle,
                new ClusterModel(load)
                        .nodes()
                        .filter(node -> node.machine.capacity().memory() > 0)
                        .map(node -> new RebalancePlan.NodeUse(
                                node.id,
                                node.region,
                                node.machine.capacity(),
                                node.utilization(),
                                planner.model.node(node.id).utilization()))
                        .toList());
    }

    /** Returns what it waits for. */
    private Optional<String> addSteps(Predicate<Step> isAllowed, int stepsMax) {
        Topology topology = load.topology();
        // No change completes while a group lacks a leader, unless all of that group's regions are down.
        if (load.leaderless().stream().allMatch(this::isStranded)) {
            addAll(this::replacement, stepsMax);
        }
        if (!load.leaderless().isEmpty()) {
            return Optional.of("these groups have no leader: " + load.leaderless());
        }
        Optional<String> unhealthy = model.nodes()
                .filter(node -> !node.machine.isReady() && !node.groups.isEmpty())
                .findFirst()
                .map(this::describeUnready);
        if (unhealthy.isPresent()) {
            return unhealthy;
        }
        if (steps.isEmpty() && !topology.isChanging()) {
            fitReplicas();
        }
        addAll(new Balancer(model, settings, isAllowed)::next, stepsMax);
        return Optional.empty();
    }

    private boolean isStranded(GroupId id) {
        return load.topology()
                .findGroup(id)
                .filter(group -> group.isRestricted()
                        && group.nodes().stream()
                                .allMatch(node -> load.of(node).down().isPositive()))
                .isPresent();
    }

    private void addAll(Supplier<Optional<Step>> next, int stepsMax) {
        while (steps.size() < stepsMax) {
            Optional<Step> step = next.get();
            if (step.isEmpty()) {
                return;
            }
            steps.add(step.get());
            model.apply(step.get());
        }
    }

    private void fitReplicas() {
        TopologyEdit edit = new TopologyEdit(load.topology());
        try {
            edit.fitReplicas(node -> load.of(node).isReady(), settings.leaders());
        } catch (TopologyEdit.RefusedException refused) {
            throw new IllegalStateException("a group cannot keep some of its own voters", refused);
        }
        if (edit.hasChanges()) {
            steps.add(new Step.FitReplicas());
            model = new ClusterModel(load.with(edit.now()));
        }
    }

    private boolean isLost(NodeModel node) {
        return !node.isPinned
                && settings.replaceAfter().isPositive()
                && node.machine.down().compareTo(settings.replaceAfter()) >= 0;
    }

    private String describeUnready(NodeModel node) {
        if (node.machine.down().isZero()) {
            return "node " + node.id + " is starting, is catching up, or has a stopped replica";
        }
        return "node " + node.id + " does not respond"
                + (isLost(node)
                        ? ", and no other node of " + node.region + " can take all of its replicas"
                        : node.isPinned || settings.replaceAfter().isZero()
                                ? ""
                                : "; it counts as lost in "
                                        + settings.replaceAfter()
                                                .minus(node.machine.down())
                                                .toSeconds() + " s");
    }

    private Optional<Step> replacement() {
        return model.nodes()
                .flatMap(node -> node.groups.stream()
                        .filter(group -> !load.leaderless().contains(group.id))
                        .filter(group -> isLost(node) || blocksChange(node, group) || mayBePaused(node, group))
                        .flatMap(group -> replace(node, group).stream()))
                .findFirst();
    }

    /** A learner that is paused for lack of memory never catches up, so waiting for it would not help. */
    private static boolean mayBePaused(NodeModel node, GroupModel group) {
        return !node.machine.isReady()
                && !node.isPinned
                && !group.voters.contains(node)
                && node.utilization().memory() > REPLACEMENT_MEMORY_MAX;
    }

    /**
     * Whether the rebalancer's own change waits for a node that has stopped, and so keeps all other changes waiting.
     */
    private boolean blocksChange(NodeModel node, GroupModel group) {
        return AutomaticChanges.isMovingReplicas(load.topology())
                && load.topology().record().getChange().getAwaitedList().contains(node.id.name())
                && !departingFrom(group).isEmpty()
                && node.machine.down().compareTo(settings.interval().multipliedBy(ABANDON_AFTER_INTERVALS)) >= 0;
    }

    private List<NodeId> departingFrom(GroupModel group) {
        return load.topology().departingFrom(load.topology().group(group.id));
    }

    /** Prefers a node that still has the replica, then a spare one. Failing that, a learner takes over a vote. */
    private Optional<Step> replace(NodeModel lost, GroupModel group) {
        List<NodeId> departing = departingFrom(group);
        return model.nodesOf(lost.region)
                .filter(NodeModel::takesReplicas)
                .filter(to -> group.nodes.contains(to)
                        ? group.voters.contains(lost) && !group.voters.contains(to)
                        : departing.contains(to.id) || to.hasRoomFor(group.used, REPLACEMENT_MEMORY_MAX))
                .min(Comparator.<NodeModel, Boolean>comparing(to -> !departing.contains(to.id))
                        .thenComparing(group.nodes::contains)
                        .thenComparingDouble(to -> to.costOfAdding(group.used))
                        .thenComparingInt(to -> to.groups.size()))
                .map(to -> new Step.MoveReplica(
                        group.id,
                        lost.id,
                        to.id,
                        lost.machine.down().isZero()
                                ? lost.describe(Resource.MEMORY)
                                : lost.id + " has not responded for "
                                        + lost.machine.down().toSeconds() + " s"));
    }
}
