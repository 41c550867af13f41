// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.control.capacity.RebalancePlan;
import io.meridian.control.capacity.Rebalancer;
import io.meridian.control.capacity.Resources;
import io.meridian.management.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The nodes' utilization, and the rebalancer's plan. */
record ClusterCapacity(
        @Doc("Whether the rebalancer is on. If not, the plan shows what it would do.")
        boolean rebalancing,

        @Doc("The nodes that responded.") List<NodeUtilization> nodes,
        List<PlannedStep> steps,
        @Doc("False if more steps may follow.") boolean complete,
        @Doc("The change that must end first.") @Nullable String inProgress,
        @Doc("What keeps it from further steps.") @Nullable String waitsFor,
        @Doc("Why its last step failed.") @Nullable String failure,

        @Doc("The databases, groups and nodes that it leaves alone.")
        List<String> pinned) {
    record NodeUtilization(
            String node,
            String region,

            @Doc(
                    "Bytes, with the smallest memory limit of its region; the load in writes or their equivalent in reads, per second.")
            Resources capacity,

            @Doc("Shares of its capacity; 1 is all of it.") Resources now,
            @Doc("The same after the steps.") Resources planned) {}

    record PlannedStep(String description, String reason) {}

    static ClusterCapacity of(Rebalancer.Preview preview) {
        RebalancePlan plan = preview.plan();
        return new ClusterCapacity(
                preview.isOn(),
                plan.nodes().stream()
                        .map(use -> new NodeUtilization(
                                use.node().name(), use.region().name(), use.capacity(), use.now(), use.planned()))
                        .toList(),
                plan.steps().stream()
                        .map(step -> new PlannedStep(step.description(), step.reason()))
                        .toList(),
                plan.isComplete(),
                preview.inProgress().orElse(null),
                plan.waitsFor().orElse(null),
                preview.failure().orElse(null),
                preview.pinned());
    }
}
