// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks which messages arrive, when, and how often. */
final class Deliveries {
    /** The nodes use a clock that they agree on, which may differ slightly from the machine's. */
    static final long CLOCK_TOLERANCE_MILLIS = 50;

    private Deliveries() {}

    /** Each accepted message is delivered, or is one dead letter if the receiver fails all its attempts. */
    static Verdict nothingIsLost(Timeline timeline) {
        Set<String> delivered = timeline.arrivals().stream()
                .filter(Arrival::isDelivered)
                .map(Arrival::label)
                .collect(Collectors.toSet());
        List<String> violations = new ArrayList<>();
        Set<String> dead = new HashSet<>();
        for (String label : timeline.audit().deadLetters()) {
            if (!dead.add(label)) {
                violations.add(label + " is a dead letter twice");
            } else if (!Kind.FAILING.has(label)) {
                violations.add(label + " is a dead letter, although the receiver accepts it");
            }
        }
        // A message that has arrived exists, whatever its client was told.
        Set<String> stored = timeline.arrivals().stream().map(Arrival::label).collect(Collectors.toSet());
        int accepted = 0;
        for (Publish publish : timeline.publishes()) {
            String label = publish.label();
            if (!Kind.WORKFLOW.has(label) && (publish.isAccepted() || stored.contains(label))) {
                accepted++;
                boolean isDelivered =
                        delivered.contains(label) || (timeline.inherited().contains(label) && !Kind.FAILING.has(label));
                if (!isDelivered && !dead.contains(label)) {
                    violations.add("neither delivered nor a dead letter: " + publish);
                }
            }
        }
        return Verdict.of(violations, accepted + " messages, of which " + dead.size() + " are dead letters");
    }

    /** Only published messages arrive, each under the one id that its client was given. */
    static Verdict nothingIsInvented(Timeline timeline) {
        Map<String, Publish> publishes = timeline.publishesByLabel();
        Map<String, String> ids = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Arrival arrival : timeline.arrivals()) {
            if (Kind.TICK.has(arrival.label())) {
                continue;
            }
            Publish publish = publishes.get(arrival.label());
            if (publish == null || arrival.startMillis() < publish.callMillis()) {
                violations.add("not published: " + arrival);
            } else if (publish.outcome() == Outcome.FAIL) {
                violations.add("must not arrive: " + publish + "\n  " + arrival);
            } else {
                String id = ids.computeIfAbsent(
                        arrival.label(),
                        _ -> publish.messageId().isEmpty() ? arrival.messageId() : publish.messageId());
                if (!id.equals(arrival.messageId())) {
                    violations.add("stored twice, also as " + id + ": " + arrival);
                }
            }
        }
        timeline.publishesOf(Kind.INVALID).stream()
                .filter(Publish::isAccepted)
                .forEach(publish -> violations.add("accepted although it is invalid: " + publish));
        long refused = timeline.publishes().stream()
                .filter(publish -> publish.outcome() == Outcome.FAIL)
                .count();
        return Verdict.of(violations, "none of " + refused + " refused or discarded messages arrived");
    }

    static Verdict nothingIsEarly(Timeline timeline) {
        Map<String, Publish> publishes = timeline.publishesByLabel();
        List<Arrival> delayed = timeline.arrivalsOf(Kind.DELAYED);
        List<String> violations = new ArrayList<>();
        for (Arrival arrival : delayed) {
            Publish publish = publishes.get(arrival.label());
            long earlyMillis =
                    publish == null ? 0 : publish.callMillis() + publish.delayMillis() - arrival.startMillis();
            if (earlyMillis > CLOCK_TOLERANCE_MILLIS) {
                violations.add(earlyMillis + " ms early: " + publish + "\n  " + arrival);
            }
        }
        return Verdict.of(violations, "none of " + delayed.size() + " delayed messages was early");
    }

    /** A request is repeated only if a fault has hit while it was in flight, or before its result was reported. */
    static Verdict duplicatesNeedAFault(Timeline timeline) {
        Map<String, Arrival> latest = new HashMap<>();
        List<String> violations = new ArrayList<>();
        int duplicates = 0;
        for (Arrival arrival : timeline.arrivals()) {
            Arrival previous = latest.put(arrival.messageId(), arrival);
            if (previous != null && (previous.isDelivered() || previous.retried() >= arrival.retried())) {
                duplicates++;
                if (!timeline.isNearFault(previous.startMillis(), previous.endMillis())) {
                    violations.add("repeated without a fault: " + previous + "\n  " + arrival);
                }
            }
        }
        return Verdict.of(
                violations,
                duplicates + " of " + timeline.arrivals().size() + " requests were duplicates, all near a fault");
    }

    /** A transaction's write and its message exist together or not at all, as its client was told. */
    static Verdict transactionsAreAtomic(Timeline timeline) {
        Set<String> arrived = new HashSet<>(timeline.inherited());
        timeline.arrivals().forEach(arrival -> arrived.add(arrival.label()));
        Set<String> committed = timeline.audit().committed();
        List<String> violations = new ArrayList<>();
        for (Publish publish : timeline.publishesOf(Kind.TRANSACTION)) {
            boolean isWritten = committed.contains(publish.label());
            // A message that was published and delivered during the backup may lie after the restore point.
            boolean mayBeDiscarded = !publish.isAccepted()
                    && timeline.inherited().contains(publish.label())
                    && timeline.arrivals().stream()
                            .noneMatch(arrival -> arrival.label().equals(publish.label()));
            if (isWritten && !arrived.contains(publish.label())) {
                violations.add("a write without its message: " + publish);
            } else if (!isWritten && arrived.contains(publish.label()) && !mayBeDiscarded) {
                violations.add("a message without its write: " + publish);
            } else if (publish.outcome() == (isWritten ? Outcome.FAIL : Outcome.OK)) {
                violations.add((isWritten ? "applied: " : "not applied: ") + publish);
            }
        }
        return Verdict.of(violations, committed.size() + " writes have their messages");
    }
}
