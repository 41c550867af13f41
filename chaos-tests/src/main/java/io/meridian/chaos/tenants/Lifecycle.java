// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.tenants.Event.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Checks that each audit lists exactly the databases that must exist, with their labels, and in working order. */
final class Lifecycle {
    private final List<Audit> audits;
    private final Loss loss;
    private final List<String> nodes;
    private final List<String> violations = new ArrayList<>();

    Lifecycle(List<Audit> audits, Loss loss, List<String> nodes) {
        this.audits = audits;
        this.loss = loss;
        this.nodes = nodes;
    }

    /**
     * Describes what is half created, half deleted, or not yet known to all nodes.
     *
     * @param listings by node
     * @param states the state of each record, by name
     */
    static List<String> unsettled(Map<String, List<Audit.Listed>> listings, Map<String, String> states) {
        List<String> problems = new ArrayList<>();
        states.forEach((name, state) -> {
            if (!state.equals("active")) {
                problems.add(name + " is " + state);
            }
        });
        if (Set.copyOf(listings.values()).size() > 1) {
            problems.add("the nodes list different databases");
        }
        return problems;
    }

    void add(int tenant, List<Event> events) {
        List<Event> creates =
                events.stream().filter(event -> event.kind() == Kind.CREATE).toList();
        // Each side of a failover can create the database once, and either may be lost.
        boolean isCertain = creates.stream().noneMatch(loss::mayUndo);
        List<Event> acknowledged = creates.stream().filter(Event::isOk).toList();
        if (isCertain && acknowledged.stream().map(Event::value).distinct().count() > 1) {
            report(tenant, "a repeated create returned another database", acknowledged);
        }
        boolean wasAbsent = false;
        for (Audit audit : audits) {
            List<Event> changes = events.stream()
                    .filter(event -> event.isChange() && event.callNanos() < audit.nanos())
                    .toList();
            List<Audit.Listed> listed = audit.of(tenant);
            if (wasAbsent && !listed.isEmpty()) {
                report(tenant, "it is back after an audit had found it gone", changes);
            }
            wasAbsent |= listed.isEmpty() && !changes.isEmpty();
            if (isCertain) {
                checkExistence(tenant, changes, listed);
            }
            if (isCertain && listed.size() == 1) {
                checkLabel(tenant, changes, listed.getFirst());
            }
            if (listed.size() == 1
                    && acknowledged.stream()
                            .allMatch(create ->
                                    create.value().equals(listed.getFirst().uuid()))) {
                checkUsable(tenant, events.stream().filter(audit::includes).toList(), listed.getFirst());
            }
        }
    }

    private void checkExistence(int tenant, List<Event> changes, List<Audit.Listed> listed) {
        if (listed.size() > 1) {
            report(tenant, "it exists " + listed.size() + " times", changes);
        } else if (listed.isEmpty()) {
            if (has(changes, Kind.CREATE, Event::isOk) && !has(changes, Kind.DELETE, Event::mayHaveApplied)) {
                report(tenant, "it was created, and is missing", changes);
            }
        } else if (!has(changes, Kind.CREATE, Event::mayHaveApplied)) {
            report(tenant, "it exists, although every create was refused", changes);
        } else if (has(changes, Kind.DELETE, Event::isOk)) {
            report(tenant, "it was deleted, and exists", changes);
        } else if (has(
                changes,
                Kind.CREATE,
                create -> create.isOk()
                        && !create.value().equals(listed.getFirst().uuid()))) {
            report(tenant, "it was replaced by " + listed.getFirst().uuid(), changes);
        }
    }

    private void checkLabel(int tenant, List<Event> changes, Audit.Listed listed) {
        // If both sides of a failover have changed a record, either version may win.
        boolean mayDiverge = changes.stream().anyMatch(loss::mayUndo);
        Set<String> possible = new HashSet<>(Set.of(Tenant.labelOf(tenant)));
        for (Event change : changes) {
            if (change.kind() == Kind.RENAME && change.mayHaveApplied()) {
                if (change.isOk() && !(mayDiverge && change.returnNanos() > loss.safeNanos())) {
                    possible.clear();
                }
                possible.add(change.value());
            }
        }
        if (!possible.contains(listed.label())) {
            report(tenant, "its label is " + listed.label() + ", not one of " + possible, changes);
        }
    }

    private void checkUsable(int tenant, List<Event> probes, Audit.Listed listed) {
        List<Event> own = probes.stream()
                .filter(probe -> probe.token().equals(listed.token()))
                .toList();
        List<String> failing = nodes.stream()
                .filter(node -> !has(
                        own,
                        Kind.LINEARIZABLE_READ,
                        read -> read.isOk() && read.node().equals(node)))
                .toList();
        if (!failing.isEmpty() || !has(own, Kind.WRITE, Event::isOk)) {
            report(
                    tenant,
                    failing.isEmpty() ? "it accepts no write" : "it cannot be read at " + failing,
                    own.reversed().stream()
                            .filter(probe -> !probe.isOk())
                            .limit(2)
                            .toList());
        }
    }

    private static boolean has(List<Event> events, Kind kind, Predicate<Event> filter) {
        return events.stream().anyMatch(event -> event.kind() == kind && filter.test(event));
    }

    private void report(int tenant, String what, List<Event> evidence) {
        violations.add(TenantChecks.violation(tenant, what, evidence.toArray(Event[]::new)));
    }

    Verdict verdict() {
        return audits.isEmpty()
                ? new Verdict.Undecided("there was no audit")
                : Verdict.of(
                        violations,
                        "the audits found exactly the expected databases, usable at every node: "
                                + audits.stream()
                                        .map(audit -> audit.databases().size())
                                        .toList());
    }
}
