// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the next step for a healthy cluster (ADR 0101).
 *
 * @param isAllowed whether a step's subjects have rested for long enough
 */
record Balancer(ClusterModel model, CapacitySettings settings, Predicate<Step> isAllowed) {
    /** A node is relieved once it uses this many times its fair share. */
    private static final double HOT = 1.1;

    /** A step may add at most this part of the cost that it removes, so that noise in the figures reverses none. */
    private static final double COST_RATIO_MAX = 0.75;

    /** A group is added only if that gains twice as much as any other step. */
    private static final double NEW_GROUP_DISCOUNT = 0.5;

    /** A move after which its target must be relieved comes last. */
    private static final double OVERFILL_DISCOUNT = 0.01;

    /** What is less than this part of a node's fair share is not worth moving. */
    private static final double NEGLIGIBLE = 0.02;

    /**
     * These are parts of a saturated group's load: that of a database which gets its own group, and a target's at most.
     */
    private static final double VERY_BUSY = 0.5;

    private static final double TARGET_LOAD_MAX = 0.8;

    /** How many of a group's databases are compared for one step. */
    private static final int CANDIDATES_MAX = 32;

    /** With this many databases in a group, unused nodes get a group whatever the load, and so take the next ones. */
    private static final int MANY_DATABASES = 16;

    private record Option(Step step, double gain) {}

    private record Excess(NodeModel node, Resource resource) {
        double factor() {
            return node.used.over(node.fair()).of(resource);
        }

        double negligible() {
            return NEGLIGIBLE * node.fair().of(resource);
        }
    }

    Optional<Step> next() {
        return relieveNode().or(this::relieveGroup).or(this::spreadReplicas).or(this::useIdleNodes);
    }

    private Optional<Step> relieveNode() {
        return model.nodes()
                .flatMap(node -> Resource.ALL.stream().map(resource -> new Excess(node, resource)))
                .filter(excess -> excess.factor() > HOT)
                .sorted(Comparator.comparingDouble(Excess::factor).reversed())
                .flatMap(excess -> best(excess.node.groups.stream()
                                .flatMap(group ->
                                        Stream.concat(replicaMoves(excess, group), databaseMoves(excess, group))))
                        .stream())
                .findFirst();
    }

    private Optional<Step> best(Stream<Option> options) {
        return options.filter(option -> isAllowed.test(option.step))
                .max(Comparator.comparingDouble(Option::gain))
                .map(Option::step);
    }

    private Stream<Option> replicaMoves(Excess excess, GroupModel group) {
        if (group.used.of(excess.resource) < excess.negligible()) {
            return Stream.empty();
        }
        double removed = excess.node.gainOfRemoving(group.used);
        String reason = excess.node.describe(excess.resource);
        return takers(group, excess.node)
                .filter(to -> to.hasRoomFor(group.used, NodeModel.FULL)
                        && to.costOfAdding(group.used) <= COST_RATIO_MAX * removed)
                .map(to -> new Option(
                        new Step.MoveReplica(group.id, excess.node.id, to.id, reason),
                        removed - to.costOfAdding(group.used)));
    }

    private Stream<NodeModel> takers(GroupModel group, NodeModel from) {
        boolean isChosen = group.voters.contains(from)
                && (group.isPinned || settings.leaders().contains(from.id));
        return model.nodesOf(from.region).filter(to -> !isChosen && to.takesReplicas() && !group.nodes.contains(to));
    }

    private Stream<Option> databaseMoves(Excess excess, GroupModel source) {
        String reason = excess.node.describe(excess.resource);
        List<Option> options = new ArrayList<>();
        for (Tenant tenant : candidates(source, excess.resource, excess.negligible())) {
            targets(tenant, source)
                    .filter(target -> !target.nodes.contains(excess.node))
                    .forEach(target -> {
                        double removed = only(source, target)
                                .mapToDouble(node -> node.gainOfRemoving(tenant.demand()))
                                .sum();
                        double added = only(target, source)
                                .mapToDouble(node -> node.costOfAdding(tenant.demand()))
                                .sum();
                        if (added <= COST_RATIO_MAX * removed) {
                            options.add(new Option(
                                    move(tenant, source, target, reason),
                                    (removed - added) * discountOf(tenant, source, target)));
                        }
                    });
        }
        return options.stream();
    }

    private double discountOf(Tenant tenant, GroupModel source, GroupModel target) {
        boolean overfills = only(target, source)
                .anyMatch(node ->
                        node.used.plus(tenant.demand()).over(node.fair()).max() > HOT);
        return (model.has(target) ? 1 : NEW_GROUP_DISCOUNT) * (overfills ? OVERFILL_DISCOUNT : 1);
    }

    private static Stream<NodeModel> only(GroupModel group, GroupModel without) {
        return group.nodes.stream().filter(node -> !without.nodes.contains(node));
    }

    private static Stream<Tenant> movable(GroupModel group) {
        return group.tenants.stream().filter(tenant -> group.isShared && tenant.isMovable());
    }

    /** A sample of a group's databases, largest first, without the smallest ones that together are negligible. */
    private static List<Tenant> candidates(GroupModel group, Resource resource, double negligible) {
        List<Tenant> all = new ArrayList<>(movable(group).toList());
        all.sort(Comparator.comparingDouble(tenant -> -tenant.demand().of(resource)));
        double left = negligible;
        while (!all.isEmpty() && all.getLast().demand().of(resource) < left) {
            left -= all.removeLast().demand().of(resource);
        }
        int stride = Math.ceilDiv(2 * all.size(), CANDIDATES_MAX);
        return IntStream.range(0, all.size())
                .filter(rank -> rank < CANDIDATES_MAX / 2 || rank % stride == 0)
                .mapToObj(all::get)
                .toList();
    }

    /** The groups that can take a database, including one that would be added. */
    private Stream<GroupModel> targets(Tenant tenant, GroupModel source) {
        Stream<GroupModel> existing = model.groups()
                .filter(group -> group.isShared
                        && !group.equals(source)
                        && group.kind.equals(source.kind)
                        && !tenant.formerGroups().contains(group.id));
        // A database that is alone gains nothing from a new group, and its replicas move without a pause.
        Optional<GroupModel> added =
                source.tenants.size() > 1 ? model.draftLike(source, tenant.demand()) : Optional.empty();
        return Stream.concat(existing, added.stream())
                .filter(target -> hasTimeFor(tenant, target))
                // A node of both groups holds the database twice for a moment.
                .filter(target ->
                        target.nodes.stream().allMatch(node -> node.hasRoomFor(tenant.demand(), NodeModel.FULL)));
    }

    private boolean hasTimeFor(Tenant tenant, GroupModel target) {
        double load = (target.used.load() + tenant.demand().load()) / settings.groupLoadMax();
        return target.tenants.isEmpty()
                || load < VERY_BUSY
                || (load <= TARGET_LOAD_MAX
                        && !isVeryBusy(tenant)
                        && target.tenants.stream().noneMatch(this::isVeryBusy));
    }

    private boolean isVeryBusy(Tenant tenant) {
        return tenant.demand().load() >= VERY_BUSY * settings.groupLoadMax();
    }

    private Step move(Tenant tenant, GroupModel source, GroupModel target, String reason) {
        return new Step.MoveDatabase(
                tenant.id(),
                tenant.name(),
                source.id,
                target.id,
                model.has(target) ? Optional.empty() : Optional.of(target.members()),
                reason);
    }

    /** One thread applies a group's log, so more groups help even on the same nodes. */
    private Optional<Step> relieveGroup() {
        return model.groups()
                .filter(group -> group.tenants.size() > 1)
                .flatMap(group -> candidates(group, Resource.LOAD, NEGLIGIBLE * settings.groupLoadMax()).stream()
                        .filter(tenant -> isVeryBusy(tenant) || group.used.load() > settings.groupLoadMax())
                        .flatMap(tenant -> moveBusy(tenant, group).stream()))
                .findFirst();
    }

    private Optional<Step> moveBusy(Tenant tenant, GroupModel source) {
        String reason = isVeryBusy(tenant)
                ? "it needs its own group, with a load of "
                        + Math.round(tenant.demand().load()) + " writes a second"
                : "group " + source.id + " is saturated, with a load of " + Math.round(source.used.load())
                        + " writes a second";
        return targets(tenant, source)
                .sorted(Comparator.<GroupModel, Boolean>comparing(target -> !model.has(target))
                        .thenComparingDouble(target -> target.used.load()))
                .map(target -> move(tenant, source, target, reason))
                .filter(isAllowed)
                .findFirst();
    }

    /**
     * Balances the numbers of replicas, and with them the leaders, as far as no node gets enough load to be relieved.
     */
    private Optional<Step> spreadReplicas() {
        return best(model.groups()
                .flatMap(group -> group.nodes.stream()
                        .flatMap(from -> takers(group, from)
                                .filter(to -> from.groups.size() - to.groups.size() > 1
                                        && to.utilizationWith(group.used).max() < NodeModel.LOW / 2)
                                .map(to -> new Option(
                                        new Step.MoveReplica(
                                                group.id,
                                                from.id,
                                                to.id,
                                                from.id + " has " + from.groups.size() + " replicas, and " + to.id
                                                        + " has " + to.groups.size()),
                                        from.groups.size()
                                                - to.groups.size()
                                                - to.utilizationWith(group.used).max())))));
    }

    private Optional<Step> useIdleNodes() {
        return model.groups()
                .filter(group -> group.tenants.size() >= MANY_DATABASES)
                .flatMap(source ->
                        movable(source)
                                .min(Comparator.comparingDouble(
                                        tenant -> tenant.demand().disk()))
                                .stream()
                                .flatMap(tenant -> targets(tenant, source)
                                        .filter(Balancer::isOnIdleNodes)
                                        .map(target -> move(
                                                tenant,
                                                source,
                                                target,
                                                "these nodes have no replica, and can take new databases"))))
                .filter(isAllowed)
                .findFirst();
    }

    private static boolean isOnIdleNodes(GroupModel group) {
        return group.nodes.stream()
                .filter(node -> node.region.equals(group.kind.spec().home()))
                .allMatch(node -> node.groups.isEmpty());
    }
}
