// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks that each tick of a schedule makes exactly one message, and that the message arrives. */
final class Ticks {
    /** One message stands for all the ticks that a leader has missed, which a busy machine can cause too. */
    private static final long GAP_MILLIS_MAX = 3 * Kind.TICK_MILLIS;

    private Ticks() {}

    static Verdict check(Timeline timeline) {
        List<String> violations = new ArrayList<>();
        Map<String, TreeMap<Long, String>> schedules = new TreeMap<>();
        Set<String> missing = new HashSet<>(timeline.audit().tickMessageIds());
        for (Arrival arrival : timeline.arrivalsOf(Kind.TICK)) {
            missing.remove(arrival.messageId());
            String id = schedules
                    .computeIfAbsent(arrival.label(), _ -> new TreeMap<>())
                    .computeIfAbsent(arrival.tickMillis(), _ -> arrival.messageId());
            if (!id.equals(arrival.messageId())) {
                violations.add("fired twice, also as " + id + ": " + arrival);
            }
            if (arrival.tickMillis() - arrival.startMillis() > Deliveries.CLOCK_TOLERANCE_MILLIS) {
                violations.add("fired early: " + arrival);
            }
        }
        missing.forEach(id -> violations.add("the message " + id + " of a tick did not arrive"));
        schedules.forEach((label, ticks) -> checkGaps(timeline, label, List.copyOf(ticks.keySet()), violations));
        int count = schedules.values().stream().mapToInt(Map::size).sum();
        return Verdict.of(violations, count + " ticks fired once each");
    }

    /** A tick is a write, so it cannot be expected to be faster than the clients' writes at that time. */
    private static long slowestPublishMillis(Timeline timeline, long fromMillis, long untilMillis) {
        return timeline.publishesOf(Kind.PLAIN).stream()
                .filter(publish -> publish.callMillis() < untilMillis && publish.returnMillis() > fromMillis)
                .mapToLong(publish -> publish.returnMillis() - publish.callMillis())
                .max()
                .orElse(0);
    }

    private static void checkGaps(Timeline timeline, String label, List<Long> times, List<String> violations) {
        for (int i = 1; i < times.size(); i++) {
            long fromMillis = times.get(i - 1);
            long untilMillis = times.get(i);
            long gapMillis = untilMillis - fromMillis;
            boolean isExplained =
                    timeline.incidents().stream().anyMatch(incident -> incident.isNear(fromMillis, untilMillis));
            if (gapMillis < Kind.TICK_MILLIS
                    || (!isExplained
                            && gapMillis > GAP_MILLIS_MAX + slowestPublishMillis(timeline, fromMillis, untilMillis))) {
                violations.add("%s has %d ms between its ticks at %d and %d"
                        .formatted(label, gapMillis, fromMillis, untilMillis));
            }
        }
    }
}
