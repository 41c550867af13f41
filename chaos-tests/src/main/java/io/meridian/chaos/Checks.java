// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.BoundedStaleness;
import io.meridian.chaos.check.ExactlyOnce;
import io.meridian.chaos.check.Expiry;
import io.meridian.chaos.check.Limits;
import io.meridian.chaos.check.Linearizability;
import io.meridian.chaos.check.Locks;
import io.meridian.chaos.check.Messages;
import io.meridian.chaos.check.ProgramOrder;
import io.meridian.chaos.check.Queues;
import io.meridian.chaos.check.RateLimits;
import io.meridian.chaos.check.SessionGuarantees;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The checks that need only a history. */
final class Checks {
    private Checks() {}

    /** Checks a history. The operations of the session {@code final} are its final reads. */
    static Map<String, Verdict> of(List<Operation> history) {
        // Recipes (queues, locks, rate limits, pub/sub) have their own checks.
        List<Operation> plain = history.stream()
                .filter(operation -> !(operation.call() instanceof Call.Recipe))
                .toList();
        List<Operation> finalReads = plain.stream()
                .filter(operation -> "final".equals(operation.session()))
                .toList();
        // The register model does not cover expiry, so keys with a TTL are excluded.
        List<Operation> persistent = Expiry.withoutExpiringKeys(plain);
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("linearizability", Linearizability.check(persistent, Limits.DEFAULT));
        verdicts.put("session guarantees", SessionGuarantees.check(persistent));
        if (persistent.stream().anyMatch(operation -> operation.level() == Level.BOUNDED)) {
            verdicts.put("bounded staleness", BoundedStaleness.check(persistent));
        }
        verdicts.put("program order", ProgramOrder.check(plain));
        verdicts.put("endings", Expiry.check(plain));
        verdicts.put("exactly once", ExactlyOnce.check(plain, finalReads));
        verdicts.put("queues", Queues.check(history));
        verdicts.put("locks", Locks.check(history));
        verdicts.put("rate limits", RateLimits.check(history));
        verdicts.put("messages", Messages.check(history));
        return verdicts;
    }
}
