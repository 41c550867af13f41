// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import java.util.ArrayList;
import java.util.List;

/** A node as the planned steps leave it. */
final class NodeModel {
    /** No imbalance matters below this utilization. */
    static final double LOW = 0.25;

    /** No step of balancing fills a node's memory or disk beyond this. */
    static final double FULL = 0.95;

    final NodeId id;
    final RegionId region;
    final ClusterLoad.Machine machine;
    final boolean isPinned;
    final List<GroupModel> groups = new ArrayList<>();
    Resources used = Resources.NONE;

    // The mean utilization of its region, what it would use at that, and its capacity relative to the region's mean.
    private Resources mean = Resources.NONE;
    private Resources fair = Resources.NONE;
    private Resources weight = Resources.NONE;

    NodeModel(NodeAddress address, ClusterLoad.Machine machine, boolean isPinned) {
        this.id = address.id();
        this.region = address.region();
        this.machine = machine;
        this.isPinned = isPinned;
    }

    void compareWith(Resources meanUtilization, Resources meanCapacity) {
        mean = meanUtilization;
        fair = Resources.each(resource -> machine.capacity().of(resource) * Math.max(LOW, mean.of(resource)));
        weight = machine.capacity().over(meanCapacity);
    }

    boolean takesReplicas() {
        return machine.isReady() && !isPinned;
    }

    Resources fair() {
        return fair;
    }

    Resources utilization() {
        return used.over(machine.capacity());
    }

    Resources utilizationWith(Resources more) {
        return used.plus(more).over(machine.capacity());
    }

    boolean hasRoomFor(Resources more, double memoryMax) {
        Resources after = utilizationWith(more);
        return after.memory() <= memoryMax && after.disk() <= FULL;
    }

    double costOfAdding(Resources demand) {
        return cost(used.plus(demand)) - cost(used);
    }

    double gainOfRemoving(Resources demand) {
        return cost(used) - cost(used.minus(demand));
    }

    /** Its sum over a region is lowest at equal utilizations. The fourth power lets the fullest node dominate. */
    private double cost(Resources amounts) {
        double sum = 0;
        for (Resource resource : Resource.ALL) {
            double share = fair.of(resource) > 0 ? amounts.of(resource) / fair.of(resource) : 0;
            sum += weight.of(resource) * share * share * share * share;
        }
        return sum;
    }

    String describe(Resource resource) {
        return resource.word().replace('_', ' ') + " is at "
                + Math.round(100 * utilization().of(resource)) + " % on " + id + ", and at "
                + Math.round(100 * mean.of(resource)) + " % in " + region;
    }
}
