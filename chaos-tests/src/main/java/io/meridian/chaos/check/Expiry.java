// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that keys with a TTL expire on time, by the history's clock, and stay expired.
 *
 * <p>Each key is written once, with a TTL, and then only read. A read at any level may return it until 1 s after its
 * expiry. A read that must see the write must find it until 250 ms before its expiry, which allows for clock skew
 * between nodes.
 */
public final class Expiry {
    /** How long before and after its expiry a key may disappear. */
    public record Tolerance(Duration early, Duration late) {
        public static final Tolerance STANDARD = new Tolerance(Duration.ofMillis(250), Duration.ofSeconds(1));
    }

    private Expiry() {}

    /** Checks the keys that were written with a TTL, and ignores all others. */
    public static Verdict check(List<Operation> operations) {
        return check(operations, Tolerance.STANDARD);
    }

    public static Verdict check(List<Operation> operations, Tolerance tolerance) {
        Map<String, Operation> writes = writes(operations);
        Map<String, List<Operation>> reads = new LinkedHashMap<>();
        operations.stream()
                .filter(operation -> operation.isOk() && operation.isRead() && writes.containsKey(operation.key()))
                .sorted(Comparator.comparingLong(Operation::callNanos))
                .forEach(read -> reads.computeIfAbsent(read.key(), _ -> new ArrayList<>())
                        .add(read));
        List<Verdict> verdicts = new ArrayList<>();
        writes.forEach((key, write) ->
                check(write, reads.getOrDefault(key, List.of()), tolerance).ifPresent(verdicts::add));
        long found = reads.values().stream()
                .flatMap(List::stream)
                .filter(Expiry::isFound)
                .count();
        long all = reads.values().stream().mapToLong(List::size).sum();
        return Verdict.all(
                "%d keys with a TTL: %d reads found them, %d did not".formatted(writes.size(), found, all - found),
                verdicts);
    }

    /** Returns the operations on keys without a TTL. */
    public static List<Operation> withoutExpiringKeys(List<Operation> operations) {
        Set<String> expiring = writes(operations).keySet();
        return operations.stream()
                .filter(operation -> !expiring.contains(operation.key()))
                .toList();
    }

    private static Map<String, Operation> writes(List<Operation> operations) {
        Map<String, Operation> writes = new LinkedHashMap<>();
        operations.stream()
                .filter(operation -> operation.call() instanceof Call.SetWithTtl)
                .forEach(write -> writes.put(write.key(), write));
        return writes;
    }

    private static Optional<Verdict> check(Operation write, List<Operation> reads, Tolerance tolerance) {
        List<Operation> misses = new ArrayList<>();
        for (Operation read : reads) {
            if (isFound(read)) {
                if (!read.result().equals(new Result.Text(((Call.SetWithTtl) write.call()).value()))) {
                    return broken("has a value that nobody wrote", write, read);
                }
                if (read.callNanos() - tolerance.late().toNanos() > latestExpiry(write)) {
                    return broken("is visible more than a second after its expiry", write, read);
                }
                Optional<Operation> earlierMiss = misses.stream()
                        .filter(before -> mustFollow(before, read))
                        .findFirst();
                if (earlierMiss.isPresent()) {
                    return broken("reappeared after it had expired", write, earlierMiss.get(), read);
                }
            } else if (mustFollow(write, read) || wasFoundBefore(reads, read)) {
                if (read.returnNanos()
                        < earliestExpiry(write) - tolerance.early().toNanos()) {
                    return broken("expired early", write, read);
                }
                misses.add(read);
            }
        }
        return Optional.empty();
    }

    /** Whether the later operation must observe at least the state that the earlier one read or wrote. */
    private static boolean mustFollow(Operation before, Operation after) {
        boolean isNewest = after.level() == Level.LINEARIZABLE;
        boolean isSameSession =
                SessionGuarantees.hasSessionGuarantees(after) && after.session().equals(before.session());
        return before.isOk()
                && SessionGuarantees.hasSessionGuarantees(before)
                && before.precedes(after)
                && (isNewest || isSameSession);
    }

    private static boolean wasFoundBefore(List<Operation> reads, Operation read) {
        return reads.stream().anyMatch(before -> isFound(before) && mustFollow(before, read));
    }

    private static boolean isFound(Operation read) {
        return !read.result().equals(Result.NIL);
    }

    private static long earliestExpiry(Operation write) {
        return write.callNanos() + ttlNanos(write);
    }

    /** The latest possible expiry. A relative TTL starts when the write is applied, which is unbounded if unknown. */
    private static long latestExpiry(Operation write) {
        if (((Call.SetWithTtl) write.call()).isAbsolute()) {
            return earliestExpiry(write);
        }
        return write.isOk() ? write.returnNanos() + ttlNanos(write) : Long.MAX_VALUE;
    }

    private static long ttlNanos(Operation write) {
        return Duration.ofMillis(((Call.SetWithTtl) write.call()).millis()).toNanos();
    }

    private static Optional<Verdict> broken(String what, Operation... witnesses) {
        return Optional.of(
                new Verdict.Broken(witnesses[0].key() + " " + what + ":\n" + HistoryTable.of(List.of(witnesses))));
    }
}
