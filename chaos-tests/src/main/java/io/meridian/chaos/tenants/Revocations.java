// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.tenants.Event.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a rotated or deleted token never works again.
 *
 * <p>A node that has not heard of a revocation may still accept the token, so such uses are only
 * counted. A deletion is stricter: its acknowledgement ends all writes and linearizable reads, at any node.
 */
final class Revocations {
    private final List<Audit> audits;
    private final Loss loss;
    private final List<String> violations = new ArrayList<>();
    private int revoked;
    private int lateUses;
    private int usesAfterRestart;

    Revocations(List<Audit> audits, Loss loss) {
        this.audits = audits;
        this.loss = loss;
    }

    void add(int tenant, List<Event> events) {
        // Each side of a failover may have its own database for this tenant, and revoke only that one's tokens.
        boolean mayHaveTwin = events.stream().anyMatch(event -> event.kind() == Kind.CREATE && loss.mayUndo(event));
        Set<String> first = events.stream()
                .filter(event -> event.kind() == Kind.CREATE && event.isOk())
                .map(Event::token)
                .collect(Collectors.toSet());
        Map<String, Event> firstSeen = new LinkedHashMap<>();
        events.stream()
                .filter(event -> !event.token().isEmpty() && event.kind() != Kind.FORGED_READ)
                .forEach(event -> firstSeen.putIfAbsent(event.token(), event));
        firstSeen.forEach((token, seen) -> {
            List<Event> uses = events.stream()
                    .filter(event -> event.usesToken() && event.token().equals(token))
                    .toList();
            checkAudits(tenant, seen, uses);
            if (!mayHaveTwin || first.size() <= 1) {
                checkRevocation(tenant, seen, uses, events);
            }
        });
    }

    /** Once an audit has found that a token is not current, it never works and is never listed again. */
    private void checkAudits(int tenant, Event seen, List<Event> uses) {
        audits.stream()
                .filter(audit -> seen.returnNanos() < audit.nanos() && !lists(audit, tenant, seen.token()))
                .findFirst()
                .ifPresent(audit -> uses.stream()
                        .filter(use -> use.isOk() && use.callNanos() >= audit.nanos())
                        .findFirst()
                        .ifPresent(use -> report(tenant, "an old token works after healing", use)));
    }

    private static boolean lists(Audit audit, int tenant, String token) {
        return audit.of(tenant).stream().anyMatch(listed -> listed.token().equals(token));
    }

    private void checkRevocation(int tenant, Event seen, List<Event> uses, List<Event> events) {
        List<Event> revocations = events.stream()
                .filter(event -> event.isRevocation() && seen.precedes(event))
                .toList();
        if (revocations.isEmpty()) {
            return;
        }
        Event revocation = revocations.getFirst();
        revoked++;
        if (audits.stream()
                .anyMatch(audit -> revocation.returnNanos() < audit.nanos() && lists(audit, tenant, seen.token()))) {
            report(tenant, "the revoked token " + seen.token() + " is current again", revocation);
        }
        Optional<Event> deletion = revocations.stream()
                .filter(event -> event.kind() == Kind.DELETE)
                .findFirst();
        for (Event use : uses) {
            if (!use.isOk() || !revocation.precedes(use)) {
                continue;
            }
            if (deletion.filter(delete -> delete.precedes(use)).isPresent()
                    && use.kind() != Kind.READ
                    && !loss.mayDiscard(use)) {
                report(tenant, "its group serves it after its deletion", deletion.orElseThrow(), use);
            } else {
                checkLateUse(tenant, revocation, use, events);
            }
        }
    }

    private void checkLateUse(int tenant, Event revocation, Event use, List<Event> events) {
        List<Event> proofs = events.stream()
                .filter(event ->
                        event.node().equals(use.node()) && event.precedes(use) && knows(event, revocation, use, events))
                .toList();
        Optional<Event> proof = proofs.stream()
                .filter(event -> event.process() != 0 && event.process() == use.process())
                .findFirst();
        if (proof.isPresent()) {
            report(tenant, "a node accepts a token that it knew to be revoked", revocation, proof.get(), use);
        } else if (proofs.isEmpty()) {
            lateUses++;
        } else {
            usesAfterRestart++;
        }
    }

    /** Whether an event shows that its node knew of the revocation of the token that was used. */
    private boolean knows(Event event, Event revocation, Event use, List<Event> events) {
        if (event.kind() == Kind.SHOW) {
            // In a lost region that still runs, a lookup is answered by the old metadata group.
            return event.isOk() && revocation.precedes(event) && !(loss.hasMetadata() && loss.covers(event));
        }
        if (!event.usesToken()) {
            return false;
        }
        if (event.isOk()) {
            return event.token().equals(revocation.token());
        }
        // A node also rejects a token that it does not know yet, so it must have accepted this one before.
        return event.isDenied()
                && event.token().equals(use.token())
                && revocation.precedes(event)
                && !(loss.hasMetadata() && loss.covers(event))
                && events.stream()
                        .anyMatch(earlier -> earlier.usesToken()
                                && earlier.isOk()
                                && earlier.precedes(event)
                                && earlier.process() == event.process()
                                && earlier.token().equals(use.token()));
    }

    private void report(int tenant, String what, Event... evidence) {
        violations.add(TenantChecks.violation(tenant, what, evidence));
    }

    Verdict verdict() {
        return Verdict.of(
                violations,
                ("%d revoked tokens stayed invalid. Allowed: %d uses at nodes that had not heard yet, "
                                + "%d at nodes that had restarted since")
                        .formatted(revoked, lateUses, usesAfterRestart));
    }
}
