// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.metadata.Catalog;
import io.meridian.store.Store;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Names the databases that have filled this node's memory up to their share. Never blocks. */
public final class FairShareCheck {
    private FairShareCheck() {}

    /** Their bytes by name, largest first. */
    public static Map<String, Long> sizes(Store store, Catalog catalog) {
        Map<String, Long> sizes = new LinkedHashMap<>();
        store.fairShares()
                .largest()
                .forEach(holder ->
                        catalog.find(holder.database()).ifPresent(known -> sizes.put(known.name(), holder.bytes())));
        return sizes;
    }

    public static Optional<Finding> finding(Store store, Catalog catalog) {
        List<String> holders = sizes(store, catalog).entrySet().stream()
                .map(one -> one.getKey() + " (" + MachineChecks.size(one.getValue()) + ")")
                .toList();
        if (holders.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Severity.WARNING,
                "memory-share",
                "its " + MachineChecks.size(store.memoryRules().bytesMax())
                        + " for keys are nearly full, so the largest databases get OOM: "
                        + String.join(", ", holders),
                "Smaller databases keep the room that is left. Raise maxmemory and the heap on all nodes, or have "
                        + "the owners remove keys or turn on eviction. More nodes help if several databases are large."
                        + " Keys, and values under 256 bytes or over 1 MiB, never go cold."));
    }
}
