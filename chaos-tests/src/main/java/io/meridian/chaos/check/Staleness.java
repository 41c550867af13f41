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
import java.util.stream.Stream;

/**
 * Checks that reads reflect the acknowledged writes that their level covers, whichever session sent them. The
 * operations must be on registers, counters and lists without a TTL.
 */
public final class Staleness {
    private Staleness() {}

    /** A bounded read reflects every write that was acknowledged more than {@link Level#BOUND} before it. */
    public static Verdict checkBounded(List<Operation> operations) {
        return check(
                operations,
                Level.BOUNDED,
                (read, write) -> read.callNanos() - write.returnNanos() > Level.BOUND.toNanos());
    }

    /**
     * A read at {@link Level#REGION} reflects every write that a node of its region had acknowledged when it began. An
     * edge node may change its origin's region at any time, so the history does not show which writes it must see.
     */
    public static Verdict checkRegion(List<Operation> operations) {
        return check(operations, Level.REGION, (read, write) -> {
            String region = read.place().region();
            return !region.isEmpty() && region.equals(write.place().region()) && write.precedes(read);
        });
    }

    private static Verdict check(List<Operation> operations, Level level, BiPredicate<Operation, Operation> mustSee) {
        Collection<List<Operation>> byKey = operations.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()))
                .values();
        List<String> violations = new ArrayList<>();
        byKey.forEach(calls -> firstViolation(calls, level, mustSee).ifPresent(violations::add));
        return Verdict.of(
                violations,
                "%d reads at %s".formatted(readsAt(level, operations).count(), level.setting()));
    }

    private static Stream<Operation> readsAt(Level level, List<Operation> operations) {
        return operations.stream()
                .filter(operation -> operation.isOk() && operation.isRead() && operation.level() == level);
    }

    private static Optional<String> firstViolation(
            List<Operation> calls, Level level, BiPredicate<Operation, Operation> mustSee) {
        List<Operation> writes = calls.stream()
                .filter(operation -> operation.isOk() && VersionOrder.mayWrite(operation))
                .sorted(Comparator.comparingLong(Operation::returnNanos))
                .toList();
        BiPredicate<Operation, Operation> misses =
                SessionGuarantees.isVersioned(calls) ? Staleness::hasLowerVersion : missesInRegister(writes);
        return readsAt(level, calls)
                .flatMap(read -> writes.stream()
                        .filter(write -> mustSee.test(read, write) && misses.test(read, write))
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
