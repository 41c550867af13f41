// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.capacity.Capacities;
import io.meridian.control.controller.Distances;
import io.meridian.management.identity.Principal;
import io.meridian.management.plan.Plan;
import io.meridian.management.plan.Plans;
import io.meridian.management.region.RegionNames;
import io.meridian.metadata.RegionId;
import io.meridian.proto.LimitsRecord;
import java.util.List;

/** What a database's owner can choose from on this node. */
public record DatabaseOptions(
        Plans plans, RegionNames regions, Distances distances, Capacities capacities, boolean hasSigningKeys) {
    List<Plan> plansFor(Principal caller) {
        return plans.all().stream()
                .filter(plan -> plan.isOffered() || caller.isOperator())
                .toList();
    }

    /** The largest memory limit that a database with these other limits may be promised in a region. */
    long bytesMax(LimitsRecord limits, String region) {
        return capacities.databaseBytesMax(new RegionId(region), mayGoCold(limits));
    }

    static boolean mayGoCold(LimitsRecord limits) {
        return !limits.hasColdValues() || limits.getColdValues();
    }

    /** A plan's limits where at most this much may be promised. The default plan shrinks, so that it always works. */
    LimitsRecord limitsOf(Plan plan, long bytesMax) {
        return plan.name().equals(plans.defaultName()) && plan.limits().getMemoryBytes() > bytesMax
                ? plan.limits().toBuilder().setMemoryBytes(bytesMax).build()
                : plan.limits();
    }
}
