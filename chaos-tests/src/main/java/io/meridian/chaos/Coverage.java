// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.fault.Injection;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that a run had enough faults and operations for its other checks to be meaningful. */
final class Coverage {
    private static final long SECONDS_PER_FAULT = 15;

    /** A twentieth of the rate on an idle machine, because other programs may share this one. */
    private static final long OPERATIONS_PER_SECOND = 5;

    private static final double READS_PER_SECOND = 0.5;

    /** The minimum rate of transactions, and of each kind of recipe. */
    private static final double OTHERS_PER_SECOND = 0.1;

    /** On a slow machine, a shorter run may finish before the leader can be killed without losing the quorum. */
    static final Duration LEADER_KILL_REQUIRED_AFTER = Duration.ofSeconds(30);

    /** A run with this much time per fault must have injected every fault. */
    private static final Duration TIME_PER_FAULT = Duration.ofSeconds(10);

    private Coverage() {}

    /**
     * Checks that the injected faults and the acknowledged operations of each kind suffice for the run's length.
     *
     * @param restOperations the number of operations acknowledged over REST, which the history does not record
     */
    static Verdict check(
            Duration faultDuration,
            List<Fault> faults,
            List<Operation> history,
            int restOperations,
            List<Injection> injected) {
        Duration available = availableTime(faultDuration, injected);
        long seconds = available.toSeconds();
        List<Operation> acknowledged = history.stream().filter(Operation::isOk).toList();
        long unknown = history.stream().filter(Operation::isUnknown).count();
        long session = reads(acknowledged, Level.SESSION);
        long region = reads(acknowledged, Level.REGION);
        long linearizable = reads(acknowledged, Level.LINEARIZABLE);
        long transactions = acknowledged.stream()
                .filter(operation -> operation.call() instanceof Call.CompareAndSet)
                .count();

        List<String> missing = new ArrayList<>();
        long minFaults = Math.clamp(seconds / SECONDS_PER_FAULT, 1, Math.max(1, faults.size()));
        require(missing, injected.size(), minFaults, "faults");
        require(missing, acknowledged.size(), seconds * OPERATIONS_PER_SECOND, "acknowledged operations");
        require(missing, session, Math.round(seconds * READS_PER_SECOND), "acknowledged session reads");
        require(missing, region, Math.round(seconds * READS_PER_SECOND), "acknowledged region reads");
        require(missing, linearizable, Math.round(seconds * READS_PER_SECOND), "acknowledged linearizable reads");
        long others = Math.round(seconds * OTHERS_PER_SECOND);
        require(missing, transactions, others, "acknowledged transactions with a watched key");
        require(missing, restOperations, others, "operations over REST");
        require(missing, readsInPipelines(acknowledged), others, "reads in a pipeline after a write");
        require(missing, readsOfExpiringKeys(acknowledged, true), others, "reads that found a key with a TTL");
        require(missing, readsOfExpiringKeys(acknowledged, false), others, "reads that found such a key expired");
        require(missing, countSuccessful(Call.Pop.class, acknowledged), others, "jobs taken");
        require(missing, countSuccessful(Call.Lock.class, acknowledged), others, "locks acquired");
        require(missing, countSuccessful(Call.Admit.class, acknowledged), others, "calls admitted by a rate limit");
        require(missing, countSuccessful(Call.Receive.class, acknowledged), others, "messages received");
        List<Fault> due = faults.stream()
                .filter(fault -> available.compareTo(TIME_PER_FAULT.multipliedBy(faults.size())) >= 0
                        || (fault.equals(FaultTable.FIRST) && faultDuration.compareTo(LEADER_KILL_REQUIRED_AFTER) >= 0))
                .toList();
        missing.addAll(notInjected(due, injected));

        String seen =
                "%d faults %s; %d operations acknowledged (%d session reads, %d region reads, %d linearizable reads), %d failed, %d unknown"
                        .formatted(
                                injected.size(),
                                injected.stream()
                                        .collect(Collectors.groupingBy(
                                                Injection::fault, TreeMap::new, Collectors.counting())),
                                acknowledged.size(),
                                session,
                                region,
                                linearizable,
                                history.size() - acknowledged.size() - unknown,
                                unknown);
        return missing.isEmpty()
                ? new Verdict.Holds(seen)
                : new Verdict.Broken(seen + "; missing: " + String.join(", ", missing));
    }

    /** The part of a run in which progress is expected. Outages never shorten it so far that nothing is required. */
    static Duration availableTime(Duration faultDuration, List<Injection> injected) {
        Duration left = injected.stream().map(Injection::outage).reduce(faultDuration, Duration::minus);
        Duration min = faultDuration.compareTo(TIME_PER_FAULT) < 0 ? faultDuration : TIME_PER_FAULT;
        return left.compareTo(min) < 0 ? min : left;
    }

    /** Checks that each of these faults was injected. */
    static Verdict checkAwaited(List<Fault> awaited, List<Injection> injected) {
        List<String> missing = notInjected(awaited, injected);
        return missing.isEmpty()
                ? new Verdict.Holds("all %d were injected".formatted(awaited.size()))
                : new Verdict.Broken("never injected: " + String.join(", ", missing));
    }

    /** Returns the names of faults that were not injected. Upgrade steps share a name, but each counts separately. */
    private static List<String> notInjected(List<Fault> faults, List<Injection> injected) {
        List<String> names = new ArrayList<>(faults.stream().map(Fault::name).toList());
        injected.forEach(each -> names.remove(each.fault()));
        return names;
    }

    /** Counts the calls of this kind that succeeded: neither nil nor rejected. */
    private static long countSuccessful(Class<? extends Call.Recipe> call, List<Operation> acknowledged) {
        return acknowledged.stream()
                .filter(operation -> call.isInstance(operation.call())
                        && !operation.result().equals(Result.NIL)
                        && !(operation.result() instanceof Result.Count left && left.value() < 0))
                .count();
    }

    /** Counts reads that were sent while a write of the same client was in flight. */
    private static long readsInPipelines(List<Operation> acknowledged) {
        Map<Integer, Long> writeAnswered = new HashMap<>();
        long count = 0;
        for (Operation operation : acknowledged.stream()
                .sorted(Comparator.comparingLong(Operation::callNanos))
                .toList()) {
            if (!operation.isRead()) {
                writeAnswered.put(operation.process(), operation.returnNanos());
            } else if (operation.callNanos() < writeAnswered.getOrDefault(operation.process(), Long.MIN_VALUE)) {
                count++;
            }
        }
        return count;
    }

    private static long readsOfExpiringKeys(List<Operation> acknowledged, boolean found) {
        Set<String> keys = acknowledged.stream()
                .filter(operation -> operation.call() instanceof Call.SetWithTtl)
                .map(Operation::key)
                .collect(Collectors.toSet());
        return acknowledged.stream()
                .filter(operation -> operation.isRead() && keys.contains(operation.key()))
                .filter(read -> read.result().equals(Result.NIL) != found)
                .count();
    }

    private static long reads(List<Operation> acknowledged, Level level) {
        return acknowledged.stream()
                .filter(operation -> operation.isRead() && operation.level() == level)
                .count();
    }

    private static void require(List<String> missing, long seen, long min, String what) {
        if (seen < min) {
            missing.add("at least " + min + " " + what);
        }
    }
}
