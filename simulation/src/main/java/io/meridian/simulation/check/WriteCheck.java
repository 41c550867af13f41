// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.chaos.check.ExactlyOnce;
import io.meridian.chaos.check.Limits;
import io.meridian.chaos.check.Linearizability;
import io.meridian.chaos.check.SessionGuarantees;
import io.meridian.chaos.check.Staleness;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Result;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Clients;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares what one database holds with what its clients were told. */
public final class WriteCheck {
    private static final int EXAMPLES = 5;
    private static final Limits SEARCH = new Limits(Duration.ofHours(1), 50_000);

    private final History history;
    private final Database database;
    private final List<Write> writes;
    private final List<Restore> restores;
    private final List<String> found;
    private final Map<String, Long> counts;

    /** @param found the values in its lists and its topic, and the messages that the receiver has got */
    public WriteCheck(History history, Database database, List<String> found) {
        this.history = history;
        this.database = database;
        this.writes = history.writesTo(database);
        this.restores = history.restoresOf(database);
        this.found = found;
        this.counts = found.stream().collect(Collectors.groupingBy(value -> value, Collectors.counting()));
    }

    private long countOf(Write write) {
        return counts.getOrDefault(write.value(), 0L);
    }

    /** The acknowledged writes that are missing, although no restore has undone them. */
    private Stream<Write> missing() {
        return writes.stream()
                .filter(write -> write.isAcknowledged() && countOf(write) == 0)
                .filter(write -> restores.stream().noneMatch(restore -> restore.mayUndo(write)));
    }

    /** Checks the state before the lost writes are replayed. */
    public void requireConfirmedWrites() {
        if (history.hasFailover() && !history.mayLoseConfirmed()) {
            requireNone(
                    Invariant.CONFIRMED_WRITES,
                    "were confirmed, and are missing",
                    missing().filter(history::isConfirmed));
        }
    }

    /** Checks what a replay has added to these values: it crosses no restore, and acts for no revoked login. */
    public void requireHeldBack(List<String> before, long replayNanos) {
        Set<String> old = Set.copyOf(before);
        List<Write> replayed = writes.stream()
                .filter(write -> write.callNanos() < replayNanos && countOf(write) > 0 && !old.contains(write.value()))
                .toList();
        if (history.wasRestoredOnOneSide(database)) {
            requireNone(Invariant.RESTORES, "were replayed across a restore", replayed.stream());
        }
        if (!history.mayLoseConfirmed()) {
            requireNone(
                    Invariant.REVOCATIONS,
                    "were replayed for a revoked login",
                    replayed.stream().filter(write -> history.isUnauthorized(write, replayNanos)));
        }
    }

    /** Checks the lists in a Redis. A failover may have lost writes, or have left the export in the lost region. */
    public void requireExported(long cutoverNanos) {
        if (!history.hasFailover()) {
            requireNone(
                    Invariant.EXPORTS,
                    "were acknowledged before the cutover, and are missing",
                    missing()
                            .filter(write -> write.returnNanos() < cutoverNanos)
                            .filter(write -> Database.KEYS.contains(write.key())
                                    || write.key().equals(Database.RETRIED)));
        }
    }

    /** Checks the state after a restore of a backup that was requested, completed and read at these times. */
    public void requireBackedUp(long requestedNanos, long doneNanos, long readNanos) {
        List<Write> stored = writes.stream()
                .filter(write -> write.kind() != Clients.QUEUE && write.callNanos() < readNanos)
                .toList();
        requireNone(
                Invariant.RESTORES,
                "came after the backup, and are in it",
                stored.stream().filter(write -> write.callNanos() > doneNanos && countOf(write) > 0));
        if (history.cutNanos(database) > doneNanos) {
            requireNone(
                    Invariant.RESTORES,
                    "came before the backup, and are not in it once",
                    stored.stream()
                            .filter(write -> write.isAcknowledged() && write.returnNanos() < requestedNanos)
                            .filter(write -> countOf(write) != 1));
        }
    }

    /** Whether a transaction's message has yet to arrive. */
    public boolean lacksMessageOfTransaction() {
        return history.transactions().stream()
                .anyMatch(values -> writes.stream()
                        .filter(write -> values.contains(write.value()))
                        .filter(write -> (write.kind() == Clients.QUEUE) == (countOf(write) == 0))
                        .map(Write::kind)
                        .collect(Collectors.toSet())
                        .containsAll(List.of(Clients.QUEUE, Clients.KEYS)));
    }

    /** The acknowledged writes that are missing without a reason. */
    public List<Write> lost(LostWrites kept) {

        boolean mayBeUnreplayed = kept.held().contains(database.name())
                || history.wasRestoredAfterFailover(database)
                || !database.exists();
        Predicate<String> isKept = mayBeUnreplayed ? kept::has : kept.exports()::contains;
        return missing()
                .filter(write -> !history.hasFailover() || !isKept.test(write.value()))
                .toList();
    }

    /** Checks the final state. */
    public void requireAll(LostWrites kept) {
        Invariant durability = restores.isEmpty() ? Invariant.ACKNOWLEDGED_WRITES : Invariant.RESTORES;
        List<Write> lost = lost(kept);
        long inFiles = lost.stream().filter(write -> kept.has(write.value())).count();
        requireNone(
                durability,
                "were acknowledged, and are missing (" + inFiles + " are in lost-writes files)",
                lost.stream());
        requireNone(
                Invariant.ACKNOWLEDGED_WRITES,
                "were refused, and applied",
                writes.stream().filter(write -> write.outcome() == Outcome.FAIL && countOf(write) > 0));
        List<Write> stored = writes.stream()
                .filter(write -> write.kind() != Clients.QUEUE && countOf(write) > 0)
                .toList();
        requireNone(
                Invariant.REVOCATIONS,
                "were sent with a revoked login, and are present",
                stored.stream()
                        .filter(write ->
                                history.isUnauthorized(write, write.callNanos()) && !history.mayLoseConfirmed()));
        requireNone(
                Invariant.ACKNOWLEDGED_WRITES,
                "were applied twice",
                stored.stream().filter(write -> countOf(write) > 1));
        Set<String> partial = history.transactions().stream()
                .filter(values -> !values.stream().allMatch(counts::containsKey))
                .flatMap(List::stream)
                .collect(Collectors.toSet());
        requireNone(
                Invariant.ACKNOWLEDGED_WRITES,
                "are there without the rest of their transaction",
                stored.stream().filter(write -> partial.contains(write.value())));
        if (restores.size() == 1) {
            requireOnePointInTime(restores.getFirst(), stored);
        }
    }

    private void requireOnePointInTime(Restore restore, List<Write> stored) {
        requireNone(
                Invariant.RESTORES,
                "came after the restored point, and are present",
                stored.stream().filter(restore::mustUndo));
        if (history.hasFailover()) {
            // Its lost writes leave gaps.
            return;
        }
        requireAtomic(restore);
        requireNone(
                Invariant.RESTORES,
                "were acknowledged between the restores of two groups, and are missing",
                writes.stream()
                        .filter(write ->
                                write.isAcknowledged() && restore.hadBegunBefore(write) && countOf(write) == 0));
        Map<String, Long> lastRestoredCall = stored.stream()
                .filter(write -> write.isAcknowledged() && restore.precedes(write))
                .collect(Collectors.toMap(Write::key, Write::callNanos, Math::max));
        requireNone(
                Invariant.RESTORES,
                "are missing, although later ones were restored",
                writes.stream()
                        .filter(write -> write.isAcknowledged() && countOf(write) == 0)
                        .filter(write -> write.returnNanos() < lastRestoredCall.getOrDefault(write.key(), 0L)));
    }

    /** Once a linearizable read has shown the restored state of one list, none shows the old state of any. */
    private void requireAtomic(Restore restore) {
        Map<String, Set<String>> undone = writes.stream()
                .filter(restore::mustUndo)
                .collect(Collectors.groupingBy(
                        write -> database.label() + "/" + write.key(),
                        Collectors.mapping(Write::value, Collectors.toSet())));
        Operation restored = null;
        for (Operation read : history.recorder().operations()) {
            if (read.level() == Level.LINEARIZABLE
                    && read.callNanos() > restore.requestedNanos()
                    && undone.containsKey(read.key())
                    && read.result() instanceof Result.Elements(List<String> values)) {
                if (Collections.disjoint(undone.get(read.key()), values)) {
                    restored = restored == null || read.returnNanos() < restored.returnNanos() ? read : restored;
                } else if (restored != null && restored.precedes(read)) {
                    throw Invariant.RESTORES.violated("after the restored " + restored + ", a client sees " + read);
                }
            }
        }
    }

    /** Checks the order of its reads and writes, up to the first failover or restore. */
    public void requireConsistency(List<Operation> finalReads) {
        long cutNanos = history.cutNanos(database);
        List<Operation> operations = before(
                cutNanos,
                history.recorder().operations().stream()
                        .filter(operation -> operation.key().startsWith(database.label() + "/")));
        require(SessionGuarantees.check(operations));
        require(Staleness.checkRegion(operations));
        require(Staleness.checkBounded(operations));
        require(Linearizability.check(operations, SEARCH));
        if (cutNanos == Long.MAX_VALUE) {
            require(ExactlyOnce.check(operations, finalReads));
            requireTopicOrder();
        }
    }

    /** A history as it was at this time. */
    public static List<Operation> before(long cutNanos, Stream<Operation> operations) {
        return operations
                .filter(operation -> operation.callNanos() < cutNanos)
                .map(operation ->
                        operation.returnNanos() < cutNanos ? operation : operation.asUnknown("the history ends"))
                .toList();
    }

    public static void require(Verdict verdict) {
        switch (verdict) {
            case Verdict.Holds _ -> {}
            case Verdict.Broken(String explanation) -> throw Invariant.CONSISTENCY.violated(explanation);
            case Verdict.Undecided(String reason) ->
                throw Invariant.SIMULATOR.violated("a check is undecided: " + reason);
        }
    }

    private void requireTopicOrder() {
        List<Write> sent = writes.stream()
                .filter(write -> write.kind() == Clients.TOPICS && write.isAcknowledged())
                .toList();
        requireNone(
                Invariant.CONSISTENCY,
                "precede an earlier record in their topic",
                IntStream.range(1, sent.size())
                        .filter(i -> sent.get(i - 1).returnNanos() < sent.get(i).callNanos())
                        .filter(i -> found.indexOf(sent.get(i).value())
                                < found.indexOf(sent.get(i - 1).value()))
                        .mapToObj(sent::get));
    }

    private static void requireNone(Invariant invariant, String what, Stream<Write> offending) {
        List<Write> all = offending.toList();
        if (!all.isEmpty()) {
            throw invariant.violated(all.stream()
                    .limit(EXAMPLES)
                    .map(Write::toString)
                    .collect(Collectors.joining(
                            "\n  ",
                            all.size() + " writes " + what + ":\n  ",
                            all.size() > EXAMPLES ? "\n  and others" : "")));
        }
    }
}
