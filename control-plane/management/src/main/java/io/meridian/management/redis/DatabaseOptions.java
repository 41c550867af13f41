// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.controller.Distances;
import io.meridian.management.identity.Principal;
import io.meridian.management.plan.Plan;
import io.meridian.management.plan.Plans;
import io.meridian.management.region.RegionNames;
import java.util.List;

/** What a database's owner can choose from on this node. */
public record DatabaseOptions(Plans plans, RegionNames regions, Distances distances, boolean hasSigningKeys) {
    List<Plan> plansFor(Principal caller) {
        return plans.all().stream()
                .filter(plan -> plan.isOffered() || caller.isOperator())
                .toList();
    }
}
