// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.tenants.Event.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks that each database's list only grows, and has each acknowledged value once and no refused one. */
final class Contents {
    private final Loss loss;
    private final List<String> violations = new ArrayList<>();
    private int acknowledged;
    private int lost;

    Contents(Loss loss) {
        this.loss = loss;
    }

    void add(int tenant, List<Event> events) {
        Map<String, Event> writes = new LinkedHashMap<>();
        events.stream().filter(event -> event.kind() == Kind.WRITE).forEach(write -> writes.put(write.value(), write));
        List<Event> reads =
                events.stream().filter(event -> event.isRead() && event.isOk()).toList();
        acknowledged += (int) writes.values().stream().filter(Event::isOk).count();
        if (reads.isEmpty()) {
            return;
        }
        // One violation per database, because every later read would repeat it.
        reads.stream()
                .flatMap(read -> problem(tenant, read, writes).stream())
                .findFirst()
                .or(() -> fork(tenant, reads, writes))
                .ifPresent(violations::add);
        reads.reversed().stream()
                .filter(read -> read.kind() == Kind.LINEARIZABLE_READ && !loss.mayDiscard(read))
                .findFirst()
                .ifPresent(last -> lost += (int) writes.values().stream()
                        .filter(write -> write.isOk()
                                && write.precedes(last)
                                && !last.values().contains(write.value()))
                        .count());
    }

    private Optional<String> problem(int tenant, Event read, Map<String, Event> writes) {
        Set<String> seen = new HashSet<>();
        for (String value : read.values()) {
            Event write = writes.get(value);
            if (write == null) {
                return Optional.of(TenantChecks.violation(tenant, "nobody wrote " + value + " to it", read));
            }
            if (!write.mayHaveApplied()) {
                return Optional.of(TenantChecks.violation(tenant, "a refused write was applied", write, read));
            }
            if (!seen.add(value)) {
                return Optional.of(TenantChecks.violation(tenant, "a write was applied twice", write, read));
            }
        }
        if (loss.mayDiscard(read)) {
            return Optional.empty();
        }
        return writes.values().stream()
                .filter(write -> write.isOk() && !seen.contains(write.value()) && !loss.mayDiscard(write))
                .filter(write -> write.value().equals(read.value())
                        || (read.kind() == Kind.LINEARIZABLE_READ && write.precedes(read)))
                .findFirst()
                .map(write -> TenantChecks.violation(tenant, "an acknowledged write is missing", write, read));
    }

    /** Apart from what a failover may discard, every read is a prefix of the longest one. */
    private Optional<String> fork(int tenant, List<Event> reads, Map<String, Event> writes) {
        Set<String> uncertain = writes.values().stream()
                .filter(loss::mayDiscard)
                .map(Event::value)
                .collect(Collectors.toSet());
        Function<Event, List<String>> certain = read -> read.values().stream()
                .filter(value -> !uncertain.contains(value))
                .toList();
        Event longest = Collections.max(
                reads, Comparator.comparingInt(read -> certain.apply(read).size()));
        List<String> all = certain.apply(longest);
        return reads.stream()
                .filter(read -> {
                    List<String> values = certain.apply(read);
                    return !all.subList(0, values.size()).equals(values);
                })
                .findFirst()
                .map(read -> TenantChecks.violation(
                        tenant, "two reads disagree: " + certain.apply(read) + " and " + all, read, longest));
    }

    Verdict verdict() {
        return Verdict.of(
                violations,
                "%d acknowledged writes; the failover lost %d, as its dry run allowed".formatted(acknowledged, lost));
    }
}
