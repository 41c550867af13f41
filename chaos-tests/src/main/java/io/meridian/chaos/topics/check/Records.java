// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks the final log against what the producers were told. */
record Records(TopicHistory history, FinalLog log) {
    /** Each acknowledged record exists, unless a failover was allowed to lose it. */
    Verdict checkDurability() {
        List<Send> acknowledged =
                history.sends().stream().filter(Send::isAcknowledged).toList();
        List<Send> lost = acknowledged.stream()
                .filter(send -> !log.contains(send.value()))
                .toList();
        return Verdict.of(
                lost.stream()
                        .filter(send -> !log.mayHaveLost(send))
                        .map(send -> "acknowledged, but lost: " + send)
                        .toList(),
                "%d records were acknowledged, of which a failover lost %d"
                        .formatted(acknowledged.size(), lost.size()));
    }

    /** Each record was produced and not refused or aborted, and exists once, where its producer was told. */
    Verdict checkOrigin() {
        Map<String, Send> sends = sendsByValue();
        Set<String> seen = new HashSet<>();
        List<String> violations = new ArrayList<>();
        for (Read record : log.records()) {
            Send send = sends.get(record.value());
            if (send == null) {
                violations.add("never produced: " + record);
            } else if (!seen.add(record.value())) {
                violations.add("duplicated: " + record + " of " + send);
            } else if (record.partition() != send.partition()
                    || (send.offset() != Send.NO_OFFSET && record.offset() != send.offset())) {
                violations.add("not at the offset that its producer was told: " + record + " of " + send);
            }
        }
        // Not even a history that a failover discards may show these.
        for (Read read : history.reads()) {
            Send send = sends.get(read.value());
            if (send != null && send.outcome() == Outcome.FAIL) {
                violations.add("refused or aborted, but read: " + read);
            }
        }
        return Verdict.of(violations, log.records().size() + " records are where their producers were told");
    }

    /** A transaction's records exist all or not at all, whatever its outcome. */
    Verdict checkTransactions() {
        Map<String, List<Send>> transactions = history.sends().stream()
                .filter(send -> send.transaction() > 0)
                .collect(Collectors.groupingBy(send -> "transaction " + send.transaction() + " of " + send.client()));
        List<String> violations = new ArrayList<>();
        transactions.forEach((name, sends) -> {
            Map<Boolean, List<String>> values =
                    sends.stream().map(Send::value).collect(Collectors.partitioningBy(log::contains));
            if (values.values().stream().noneMatch(List::isEmpty)) {
                violations.add("%s is torn: %s exist, but not %s".formatted(name, values.get(true), values.get(false)));
            }
        });
        return Verdict.of(violations, transactions.size() + " transactions are all or nothing");
    }

    /** A key exists if and only if the record does that was added in the same MULTI. */
    Verdict checkBridge() {
        Set<String> keys = history.audit().keys();
        return Verdict.of(
                history.sends().stream()
                        .filter(send -> send.client().role() == Client.Role.BRIDGE)
                        .filter(send -> keys.contains(send.value()) != log.contains(send.value()))
                        .map(send -> (keys.contains(send.value())
                                        ? "a key without its record: "
                                        : "a record without its key: ")
                                + send)
                        .toList(),
                keys.size() + " keys exist together with their records");
    }

    /** Within a partition, a producer's acknowledged records are in the order in which it sent them. */
    Verdict checkOrder() {
        Map<String, Send> sends = sendsByValue();
        Map<String, Send> latest = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Read record : log.records()) {
            Send send = sends.get(record.value());
            if (send != null && send.isAcknowledged()) {
                Send before = latest.put(send.client() + "/" + record.partition(), send);
                if (before != null && before.number() > send.number()) {
                    violations.add("out of order: " + send + " follows " + before);
                }
            }
        }
        return Verdict.of(violations, "each producer's records are in order in each partition");
    }

    private Map<String, Send> sendsByValue() {
        return history.sends().stream().collect(Collectors.toMap(Send::value, Function.identity()));
    }
}
