// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.proto.BackupStorage;
import io.meridian.proto.Diagnostics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that all nodes use the same backup storage, from the markers that they wrote and saw there. */
final class SharedStorageCheck {
    private SharedStorageCheck() {}

    /** Ignores a node that could not write a marker: it reports its own finding. */
    static Optional<Finding> finding(Map<String, Diagnostics> reports) {
        // Keyed by the report of the first node that uses each storage.
        Map<BackupStorage, List<String>> nodesByStorage = new LinkedHashMap<>();
        List<String> without = new ArrayList<>();
        new TreeMap<>(reports).forEach((node, report) -> {
            BackupStorage storage = report.getBackupStorage();
            if (!report.hasBackupStorage()) {
                without.add(node);
            } else if (!storage.getMark().isEmpty()) {
                BackupStorage first = nodesByStorage.keySet().stream()
                        .filter(other -> areSame(storage, other))
                        .findFirst()
                        .orElse(storage);
                nodesByStorage.computeIfAbsent(first, _ -> new ArrayList<>()).add(node);
            }
        });
        List<String> parts = new ArrayList<>();
        nodesByStorage.forEach((storage, nodes) -> parts.add(storage.getName() + " on " + String.join(", ", nodes)));
        if (!without.isEmpty()) {
            parts.add("none on " + String.join(", ", without));
        }
        return parts.size() < 2
                ? Optional.empty()
                : Optional.of(new Finding(
                        Finding.Severity.WARNING,
                        "backup-places",
                        "the nodes do not share one backup storage: " + String.join("; ", parts),
                        "Give all nodes in all regions the same bucket, or a folder on the same "
                                + "volume, and run 'meridian admin backup': a restore reads from only one "
                                + "location."));
    }

    private static boolean areSame(BackupStorage one, BackupStorage other) {
        return one.getSeenList().contains(other.getMark())
                || other.getSeenList().contains(one.getMark());
    }
}
