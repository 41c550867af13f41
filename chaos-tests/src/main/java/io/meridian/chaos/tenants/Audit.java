// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import java.util.List;

/**
 * The databases of a healed cluster while no client is running, on which all nodes agree.
 *
 * @param nanos when all nodes were found to agree. The audit's own data requests follow
 * @param endNanos when the last of those requests had returned
 */
public record Audit(long nanos, long endNanos, List<Listed> databases) {
    /**
     * A database as the management API lists it.
     *
     * @param name the fixed name: {@code t<tenant>-<id>}
     */
    record Listed(String name, String uuid, String label, String token) {
        int tenant() {
            return Integer.parseInt(name.substring(1, name.indexOf('-')));
        }

        int id() {
            return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
        }
    }

    List<Listed> of(int tenant) {
        return databases.stream().filter(listed -> listed.tenant() == tenant).toList();
    }

    boolean includes(Event event) {
        return event.callNanos() >= nanos && event.callNanos() <= endNanos;
    }
}
