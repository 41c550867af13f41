// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the order, rate and parallelism of requests. */
final class FlowLimits {
    /** How long a request may take from its claim, which is when the rate counts it, to the receiver. */
    private static final long TRANSIT_MILLIS = 1_000;

    private FlowLimits() {}

    /** No message of the FIFO queue arrives after one whose publish began after its own was acknowledged. */
    static Verdict fifoOrder(Timeline timeline) {
        Map<String, Publish> publishes = timeline.publishesByLabel();
        Set<String> seen = new HashSet<>();
        List<String> violations = new ArrayList<>();
        Publish newest = null;
        for (Arrival arrival : timeline.arrivalsOf(Kind.FIFO)) {
            Publish publish = publishes.get(arrival.label());
            boolean isLateDuplicate = !seen.add(arrival.label()) && timeline.isJustAfterPause(arrival.startMillis());
            if (publish == null || isLateDuplicate) {
                continue;
            }
            if (newest == null || publish.callMillis() > newest.callMillis()) {
                newest = publish;
            } else if (publish.isAccepted() && publish.returnMillis() < newest.callMillis()) {
                violations.add("overtaken by " + newest.label() + ": " + arrival);
            }
        }
        return Verdict.of(violations, seen.size() + " messages arrived in order");
    }

    /** No interval has more requests than fit into the fixed windows in which they can have been claimed. */
    static Verdict rate(Timeline timeline) {
        List<Arrival> arrivals = timeline.arrivalsOf(Kind.THROTTLED);
        for (int first = 0; first < arrivals.size(); first++) {
            for (int last = first; last < arrivals.size(); last++) {
                long fromMillis = arrivals.get(first).startMillis();
                long untilMillis = arrivals.get(last).startMillis();
                long allowed = Kind.RATE * ((untilMillis - fromMillis + TRANSIT_MILLIS) / Kind.RATE_PERIOD_MILLIS + 2);
                int count = last - first + 1;
                // A fault may hold up the claims of one window for much longer.
                if (count > allowed
                        && (count > allowed + Kind.RATE || !timeline.isNearFault(fromMillis, untilMillis))) {
                    return new Verdict.Broken("%d requests within %d ms, from %s%n  to %s"
                            .formatted(count, untilMillis - fromMillis, arrivals.get(first), arrivals.get(last)));
                }
            }
        }
        return new Verdict.Holds(arrivals.size() + " requests kept to the rate");
    }

    /** The receiver never holds more requests of one kind than its limit. */
    static Verdict parallelism(Timeline timeline, Kind kind, int limit) {
        List<Arrival> open = new ArrayList<>();
        List<String> violations = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        int peak = 0;
        for (Arrival arrival : timeline.arrivalsOf(kind)) {
            if (!seen.add(arrival.label()) && timeline.isJustAfterPause(arrival.startMillis())) {
                continue;
            }
            open.removeIf(earlier -> earlier.endMillis() <= arrival.startMillis());
            open.add(arrival);
            peak = Math.max(peak, open.size());
            if (open.size() > limit) {
                violations.add(open.size() + " requests at once: " + open);
            }
        }
        return Verdict.of(violations, "at most " + peak + " of " + limit + " requests at once");
    }
}
