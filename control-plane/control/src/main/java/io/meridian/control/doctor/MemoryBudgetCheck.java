// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.NodeBudget.Holder;
import io.meridian.engine.budget.Use;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Names the databases that hold this node's memory budget while it refuses requests. Thread-safe; never blocks. */
public final class MemoryBudgetCheck {
    private static final Duration RECENT = Duration.ofMinutes(5);

    /** With less than one part in this many in use, the shortage is over, or a request was too large by itself. */
    private static final int USED_DIVISOR = 3;

    private static final int HOLDERS_MAX = 3;

    /** A holder with less than the largest one's bytes divided by this is not named. */
    private static final int NEGLIGIBLE_DIVISOR = 32;

    private final NodeBudget budget;
    private final LongSupplier nanoTime;
    // Guarded by the monitor.
    private final Map<Use, Refusals> refusals = new EnumMap<>(Use.class);

    private record Refusals(long count, long lastNanos) {}

    public MemoryBudgetCheck(NodeBudget budget, LongSupplier nanoTime) {
        this.budget = budget;
        this.nanoTime = nanoTime;
    }

    /** Notes the time of new refusals, since the budget has no clock. Call it regularly. */
    public synchronized void sample() {
        for (Use use : Use.values()) {
            long count = budget.refusals(use);
            Refusals known = refusals.get(use);
            if (count > (known == null ? 0 : known.count())) {
                refusals.put(use, new Refusals(count, nanoTime.getAsLong()));
            }
        }
    }

    private synchronized List<String> recentlyRefused() {
        sample();
        return refusals.entrySet().stream()
                .filter(one -> nanoTime.getAsLong() - one.getValue().lastNanos() < RECENT.toNanos())
                .map(one -> one.getKey().label())
                .toList();
    }

    /** The function gives the name of a database by its id, if it has one. */
    public Optional<Finding> finding(IntFunction<Optional<String>> nameOf) {
        List<String> refused = recentlyRefused();
        List<Holder> holders = refused.isEmpty() ? List.of() : budget.holders();
        if (holders.stream().mapToLong(Holder::bytes).sum() <= budget.bytesMax() / USED_DIVISOR) {
            return Optional.empty();
        }
        long mostBytes = holders.stream().mapToLong(Holder::bytes).max().orElseThrow();
        String largest = holders.stream()
                .filter(one -> one.bytes() >= mostBytes / NEGLIGIBLE_DIVISOR)
                .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                .limit(HOLDERS_MAX)
                .map(one -> one.use().label()
                        + nameOf.apply(one.database())
                                .map(name -> " of " + name)
                                .orElse("")
                        + " (" + MachineChecks.size(one.bytes()) + ")")
                .collect(Collectors.joining(", "));
        return Optional.of(new Finding(
                Severity.WARNING,
                "memory-budget",
                "its memory budget of " + MachineChecks.size(budget.bytesMax()) + " had no room for "
                        + String.join(", ", refused) + " in the last " + RECENT.toMinutes()
                        + " minutes. The largest holders: " + largest,
                "Large requests of any database wait or get BUSY. Have the holders' clients close their cursors, "
                        + "read their replies or ask for less. If it recurs, enlarge the heap."));
    }
}
