// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.store.NodeAgreedClock;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that the clocks of a node's groups are close enough to each other for keys to move between them. */
public final class ClockOffsetCheck {
    /** A staler replica is reported by other checks, and has no recent reading of its group's clock. */
    private static final long FRESH_MILLIS = 5_000;

    private ClockOffsetCheck() {}

    public static List<Finding> findings(Store store) {
        Map<String, Long> behind = new TreeMap<>();
        for (Replica replica : store.replicas()) {
            if (replica.isServing() && replica.stalenessMillis() < FRESH_MILLIS) {
                behind.put(replica.group(), replica.status().wallAheadMillis());
            }
        }
        return findings(behind);
    }

    /** Takes how far each group's clock is behind the node's, in milliseconds. */
    static List<Finding> findings(Map<String, Long> behind) {
        if (behind.isEmpty()) {
            return List.of();
        }
        Map.Entry<String, Long> slowest = Collections.max(behind.entrySet(), Map.Entry.comparingByValue());
        Map.Entry<String, Long> fastest = Collections.min(behind.entrySet(), Map.Entry.comparingByValue());
        long offset = slowest.getValue() - fastest.getValue();
        if (offset <= NodeAgreedClock.MOVE_OFFSET_MILLIS_MAX) {
            return List.of();
        }
        return List.of(new Finding(
                Severity.WARNING,
                "clock-offset",
                "the clock of group " + slowest.getKey() + " is " + offset + " ms behind that of " + fastest.getKey()
                        + ": moves between them are refused above " + NodeAgreedClock.MOVE_OFFSET_MILLIS_MAX + " ms",
                "A group's clock corrects itself within seconds once its leader's clock agrees with "
                        + "most others. If this persists, synchronize the clocks of all nodes with NTP."));
    }
}
