// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.plan;

import java.util.List;
import java.util.Optional;

/**
 * The plans of this node's configuration.
 *
 * @param defaultName the plan of a database whose creator names none
 */
public record Plans(List<Plan> all, String defaultName) {
    public Plans {
        all = List.copyOf(all);
    }

    public Optional<Plan> find(String name) {
        return all.stream().filter(plan -> plan.name().equals(name)).findFirst();
    }
}
