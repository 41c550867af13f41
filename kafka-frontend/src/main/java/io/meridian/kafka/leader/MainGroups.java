// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import io.meridian.control.common.GroupCalls;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.kafka.api.TopicPolicies;
import io.meridian.router.Router;
import io.meridian.router.route.GroupRoute;
import java.util.Optional;

/** Finds the group that has a database's topics. Thread-safe. */
record MainGroups(Router router, TopicPolicies policies, GroupCalls calls) {
    /** Empty for an unknown database, and while its group is held or below the feature level of topics. */
    Optional<GroupRoute> routeOf(int database) {
        return router.catalog()
                .find(database)
                .flatMap(found ->
                        calls.route(router.layouts().now(found).groups().getFirst()))
                .filter(route -> GroupCalls.hasLevel(route.view()))
                .filter(route -> !calls.topology().holdsSource(database, route.name()));
    }

    /** A database that has just been deleted gets the limits of a new one. */
    TopicLimits limitsOf(int database) {
        return router.catalog()
                .find(database)
                .map(policies::of)
                .orElse(policies.managed())
                .limits();
    }

    Optional<String> leaderOf(int database) {
        return routeOf(database).flatMap(GroupRoute::leader);
    }

    /** Empty unless this node leads the database's main group. */
    Optional<Leadership> leadershipOf(int database) {
        return routeOf(database)
                .map(route -> new Leadership(this, database, route))
                .filter(Leadership::isCurrent);
    }
}
