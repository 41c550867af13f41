// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Events;
import io.meridian.chaos.history.Outcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** All checks of a topic's history, by their names in the report. */
public final class TopicChecks {
    /** The clients of a run on an idle machine do as much in a few seconds. */
    static final int OPERATIONS_MIN = 5;

    private TopicChecks() {}

    public static Map<String, Verdict> of(TopicHistory history) {
        FinalLog log = new FinalLog(history);
        Records records = new Records(history, log);
        Consumers consumers = new Consumers(history, log);
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("topic durability", records.checkDurability());
        verdicts.put("topic origin", records.checkOrigin());
        verdicts.put("topic transactions", records.checkTransactions());
        verdicts.put("topic bridge", records.checkBridge());
        verdicts.put("topic order", records.checkOrder());
        verdicts.put("topic agreement", consumers.checkAgreement());
        verdicts.put("topic consumers", consumers.checkProgress());
        verdicts.put("topic offsets", new Offsets(history, log).check());
        verdicts.put("topic coverage", checkCoverage(history));
        return verdicts;
    }

    private static Verdict checkCoverage(TopicHistory history) {
        Map<String, Long> counts = countOperations(
                history.regions(), history.sends(), history.reads(), history.commits(), history.committedOffsets());
        history.regions()
                .forEach(region ->
                        counts.put("final reads in " + region, countReads(history.reads(), Client.Role.FINAL, region)));
        Map<String, Long> errors = history.errors().stream()
                .collect(Collectors.groupingBy(
                        error -> error.client().role() + " " + error.type(), TreeMap::new, Collectors.counting()));
        return Verdict.of(shortfalls(counts), counts + "; errors: " + errors);
    }

    /** Describes each kind of operation of which a run has too few so far. */
    public static List<String> missingOperations(List<String> regions, Events events) {
        return shortfalls(countOperations(
                regions,
                events.all(Send.class),
                events.all(Read.class),
                events.all(Commit.class),
                events.all(CommittedOffset.class)));
    }

    private static List<String> shortfalls(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() < OPERATIONS_MIN)
                .map(count -> "only %d %s".formatted(count.getValue(), count.getKey()))
                .toList();
    }

    private static Map<String, Long> countOperations(
            List<String> regions,
            List<Send> sends,
            List<Read> reads,
            List<Commit> commits,
            List<CommittedOffset> fetched) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String region : regions) {
            for (Client.Role role : List.of(Client.Role.IDEMPOTENT, Client.Role.TRANSACTIONAL, Client.Role.BRIDGE)) {
                Client client = new Client(role, region);
                counts.put(
                        "records of " + client,
                        count(
                                sends,
                                send -> send.isAcknowledged() && send.client().equals(client)));
            }
            counts.put("reads in " + region, countReads(reads, Client.Role.ASSIGNED, region));
        }
        counts.put(
                "aborted records",
                count(sends, send -> send.outcome() == Outcome.FAIL && send.offset() != Send.NO_OFFSET));
        for (Client.Role role :
                List.of(Client.Role.CLASSIC_MEMBER, Client.Role.KIP_848_MEMBER, Client.Role.TRANSACTIONAL)) {
            counts.put(
                    role + " commits",
                    count(
                            commits,
                            commit -> commit.isAcknowledged() && commit.client().role() == role));
        }
        counts.put("fetched offsets", (long) fetched.size());
        return counts;
    }

    private static long countReads(List<Read> reads, Client.Role role, String region) {
        return count(reads, read -> read.client().equals(new Client(role, region)));
    }

    private static <T> long count(List<T> events, Predicate<T> isCounted) {
        return events.stream().filter(isCounted).count();
    }
}
