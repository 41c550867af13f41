// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.tenants.Event.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of a history of tenants. Each of them looks at one tenant at a time. */
public final class TenantChecks {
    private TenantChecks() {}

    /** @param history in the order in which the requests were sent */
    static Map<String, Verdict> of(List<Event> history, List<Audit> audits, Loss loss, List<String> nodes) {
        Lifecycle lifecycle = new Lifecycle(audits, loss, nodes);
        Revocations revocations = new Revocations(audits, loss);
        Contents contents = new Contents(loss);
        history.stream()
                .collect(Collectors.groupingBy(Event::tenant, TreeMap::new, Collectors.toList()))
                .forEach((tenant, events) -> {
                    lifecycle.add(tenant, events);
                    revocations.add(tenant, events);
                    contents.add(tenant, events);
                });
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("lifecycle", lifecycle.verdict());
        verdicts.put("revocations", revocations.verdict());
        verdicts.put("isolation", isolation(history));
        verdicts.put("durability", contents.verdict());
        verdicts.put("statuses", statuses(history));
        return verdicts;
    }

    /** A token shows only values with its own database's marker, and a forged token shows nothing. */
    private static Verdict isolation(List<Event> history) {
        List<String> violations = new ArrayList<>();
        for (Event event : history) {
            if (event.kind() == Kind.FORGED_READ && event.isOk()) {
                violations.add(violation(event.tenant(), "another database's secret opened it", event));
            }
            String marker = Tenant.markerOf(event.tenant());
            event.values().stream()
                    .filter(value -> !value.startsWith(marker))
                    .findFirst()
                    .ifPresent(value -> violations.add(violation(event.tenant(), "its token showed " + value, event)));
        }
        return Verdict.of(
                violations,
                "%d reads showed only their own database, and %d forged tokens were rejected"
                        .formatted(
                                history.stream()
                                        .filter(event -> event.isRead() && event.isOk())
                                        .count(),
                                history.stream()
                                        .filter(event -> event.kind() == Kind.FORGED_READ && event.isDenied())
                                        .count()));
    }

    /** All management requests of the workload are valid, and no fault justifies an internal error. */
    private static Verdict statuses(List<Event> history) {
        return Verdict.of(
                history.stream()
                        .filter(event -> event.error().matches("(?s)(400|401|403|500) .*"))
                        .map(event -> violation(event.tenant(), "unexpected status", event))
                        .toList(),
                "the management API reported no internal error");
    }

    /** Fails a run that has never done one of the things that it is meant to test. */
    static Verdict coverage(List<Event> history, int moves, long wakes) {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(
                "creates",
                acknowledged(history, Kind.CREATE).map(Event::tenant).distinct().count());
        counts.put("renames", acknowledged(history, Kind.RENAME).count());
        counts.put("rotations", acknowledged(history, Kind.ROTATE).count());
        counts.put("deletes", acknowledged(history, Kind.DELETE).count());
        counts.put("moves", (long) moves);
        counts.put("wakes", wakes);
        counts.put("writes", acknowledged(history, Kind.WRITE).count());
        counts.put(
                "rejected tokens",
                history.stream()
                        .filter(event -> event.usesToken() && event.isDenied())
                        .count());
        long repeated =
                history.stream().filter(event -> event.kind() == Kind.CREATE).count()
                        - history.stream()
                                .filter(event -> event.kind() == Kind.CREATE)
                                .map(Event::tenant)
                                .distinct()
                                .count();
        long unknown = history.stream()
                .filter(event -> event.isChange() && event.outcome() == Outcome.UNKNOWN)
                .count();
        String summary = counts.entrySet().stream()
                        .map(count -> count.getValue() + " " + count.getKey())
                        .collect(Collectors.joining(", "))
                + "; %d repeated creates, %d changes with an unknown outcome".formatted(repeated, unknown);
        return counts.containsValue(0L)
                ? new Verdict.Broken("the run covered too little: " + summary)
                : new Verdict.Holds(summary);
    }

    private static Stream<Event> acknowledged(List<Event> history, Kind kind) {
        return history.stream().filter(event -> event.kind() == kind && event.isOk());
    }

    /** @param sleepers how many databases were asleep on the nodes that ran the comparisons */
    static Verdict digests(List<String> divergences, int replicas, int sleepers) {
        return divergences.isEmpty() && sleepers == 0
                ? new Verdict.Undecided("no database was asleep during a comparison")
                : Verdict.of(divergences, "%d replicas agree, with %d databases asleep".formatted(replicas, sleepers));
    }

    static String violation(int tenant, String what, Event... evidence) {
        return "  " + Tenant.labelOf(tenant) + ": " + what
                + Stream.of(evidence).map(Event::describe).collect(Collectors.joining());
    }
}
