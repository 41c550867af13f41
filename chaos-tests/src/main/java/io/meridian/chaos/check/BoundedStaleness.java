// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/** Checks that a bounded read reflects every write that was acknowledged more than {@link Level#BOUND} before it. */
public final class BoundedStaleness {
    private BoundedStaleness() {}

    /** Checks operations on registers, counters and lists without a TTL. */
    public static Verdict check(List<Operation> operations) {
        Collection<List<Operation>> byKey = operations.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()))
                .values();
        List<String> violations = new ArrayList<>();
        byKey.forEach(calls -> firstViolation(calls).ifPresent(violations::add));
        long reads = operations.stream().filter(BoundedStaleness::isBoundedRead).count();
        return Verdict.of(violations, "%d reads at %s".formatted(reads, Level.BOUNDED.setting()));
    }

    private static boolean isBoundedRead(Operation operation) {
        return operation.isOk() && operation.isRead() && operation.level() == Level.BOUNDED;
    }

    private static Optional<String> firstViolation(List<Operation> calls) {
        List<Operation> writes = calls.stream()
                .filter(operation -> operation.isOk() && VersionOrder.mayWrite(operation))
                .sorted(Comparator.comparingLong(Operation::returnNanos))
                .toList();
        BiPredicate<Operation, Operation> misses =
                SessionGuarantees.isVersioned(calls) ? BoundedStaleness::hasLowerVersion : missesInRegister(writes);
        return calls.stream()
                .filter(BoundedStaleness::isBoundedRead)
                .flatMap(read -> writes.stream()
                        .takeWhile(write -> read.callNanos() - write.returnNanos() > Level.BOUND.toNanos())
                        .filter(write -> misses.test(read, write))
                        .map(write -> explain(read, write)))
                .findFirst();
    }

    private static boolean hasLowerVersion(Operation read, Operation write) {
        return SessionGuarantees.versionOf(read).orElseThrow()
                < SessionGuarantees.versionOf(write).orElseThrow();
    }

    /** A read misses a write if it found nothing, or a value whose own write was acknowledged before that one began. */
    private static BiPredicate<Operation, Operation> missesInRegister(List<Operation> writes) {
        Map<Result, Operation> byValue = new HashMap<>();
        writes.forEach(write -> byValue.put(VersionOrder.valueOf(write), write));
        return (read, write) -> {
            Operation source = byValue.get(read.result());
            return source == null ? read.result().equals(Result.NIL) : source.precedes(write);
        };
    }

    private static String explain(Operation read, Operation write) {
        return "%s: a read missed a write that was acknowledged %d ms before it:\n%s"
                .formatted(
                        read.key(),
                        (read.callNanos() - write.returnNanos()) / 1_000_000,
                        HistoryTable.of(List.of(write, read)));
    }
}
