// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.RegionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A group as the planned steps leave it. */
final class GroupModel {
    final GroupId id;
    final Kind kind;
    final boolean isShared;
    final boolean isPinned;
    final List<NodeModel> voters;

    /** Voters and learners. */
    final List<NodeModel> nodes;

    final List<Tenant> tenants = new ArrayList<>();
    Resources used = Resources.NONE;

    /**
     * What a database keeps when the rebalancer moves it.
     *
     * @param voters how many each region has
     */
    record Kind(GroupSpec spec, Map<RegionId, Long> voters) {}

    /** Leaves the nodes unchanged, so that it can stand for a group that may be added. */
    GroupModel(
            GroupId id,
            GroupSpec spec,
            boolean isShared,
            boolean isPinned,
            List<NodeModel> voters,
            List<NodeModel> nodes) {
        this.id = id;
        this.kind = new Kind(spec, countByRegion(voters));
        this.isShared = isShared;
        this.isPinned = isPinned;
        this.voters = new ArrayList<>(voters);
        this.nodes = new ArrayList<>(nodes);
    }

    static Map<RegionId, Long> countByRegion(List<NodeModel> nodes) {
        return nodes.stream().collect(Collectors.groupingBy(node -> node.region, TreeMap::new, Collectors.counting()));
    }

    void add(Tenant tenant) {
        tenants.add(tenant);
        count(tenant.demand());
    }

    Tenant remove(int database) {
        Tenant tenant =
                tenants.stream().filter(one -> one.id() == database).findFirst().orElseThrow();
        tenants.remove(tenant);
        count(Resources.NONE.minus(tenant.demand()));
        return tenant;
    }

    private void count(Resources change) {
        used = used.plus(change);
        nodes.forEach(node -> node.used = node.used.plus(change));
    }

    /** A learner that takes over a vote leaves its own role to the former voter. */
    void moveReplica(NodeModel from, NodeModel to) {
        assert nodes.contains(from) && !voters.contains(to) : "a plan moves a missing replica, or merges two votes";
        assert from.region.equals(to.region) : "a plan moves a replica to another region";
        assert to.takesReplicas() : "a plan moves a replica to a node that takes none";
        Collections.replaceAll(voters, from, to);
        if (!nodes.contains(to)) {
            Collections.replaceAll(nodes, from, to);
            from.groups.remove(this);
            from.used = from.used.minus(used);
            to.groups.add(this);
            to.used = to.used.plus(used);
        }
    }

    Step.NewGroup members() {
        return new Step.NewGroup(
                voters.stream().map(node -> node.id).toList(),
                nodes.stream()
                        .filter(node -> !voters.contains(node))
                        .map(node -> node.id)
                        .toList());
    }
}
