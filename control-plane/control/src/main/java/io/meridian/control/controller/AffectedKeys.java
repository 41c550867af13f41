// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.router.Router;
import java.util.function.Function;

/**
 * The keys that a topology change would relocate, as this node sees them.
 *
 * @param group where they are now
 * @param isContested see {@link KeyOwnership#contestedBy}
 */
record AffectedKeys(int database, String group, boolean isContested) {
    /** @param prefix empty for the keys without a placed prefix */
    static Function<Topology, AffectedKeys> finder(Database database, Bytes prefix, Router router) {
        return topology -> {
            String group = router.layouts().newestRouted(database, topology).groupOf(prefix);
            boolean isContested = router.views().stream()
                    .filter(view -> view.group().equals(group))
                    .map(view -> view.ownerships().get(database.id()))
                    .anyMatch(ownership -> ownership != null && ownership.isContested());
            return new AffectedKeys(database.id(), group, isContested);
        };
    }
}
