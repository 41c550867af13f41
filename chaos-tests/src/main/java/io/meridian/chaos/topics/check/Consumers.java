// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks what each consumer read against the final log. */
record Consumers(TopicHistory history, FinalLog log) {
    /** Every region reads the same. Only a lost region may have read records that its failover discarded. */
    Verdict checkAgreement() {
        List<Read> differing =
                history.reads().stream().filter(read -> !log.has(read)).toList();
        return Verdict.of(
                differing.stream()
                        .filter(read -> !isInLostRegion(read))
                        .map(read -> "not in the final log: " + read)
                        .toList(),
                "%d reads agree, and %d were of a lost region's discarded records"
                        .formatted(history.reads().size() - differing.size(), differing.size()));
    }

    private boolean isInLostRegion(Read read) {
        return history.failover()
                .filter(failover -> failover.region().equals(read.client().region()))
                .filter(failover -> failover.mayServeLostHistory(read.client(), read.nanos()))
                .isPresent();
    }

    /** No consumer is reset, goes back or skips. Each reads every record once, and each group at least once. */
    Verdict checkProgress() {
        List<String> violations = new ArrayList<>();
        history.resets().stream()
                .filter(reset -> !isAllowed(reset))
                .forEach(reset -> violations.add("reset: " + reset));
        Map<String, Set<String>> valuesByReader = new TreeMap<>();
        for (Read read : history.reads().stream().filter(log::has).toList()) {
            boolean isNew = valuesByReader
                    .computeIfAbsent(read.client().reader(), _ -> new HashSet<>())
                    .add(read.partition() + "@" + read.offset());
            if (read.offset() < read.from() || !(isNew || read.client().role().isMember())) {
                violations.add("read again: " + read);
            } else if (!log.between(read.partition(), read.from(), read.offset())
                    .isEmpty()) {
                violations.add("skipped records before " + read);
            }
        }
        valuesByReader.forEach((reader, values) -> log.records().stream()
                .filter(record -> !values.contains(record.partition() + "@" + record.offset()))
                .findFirst()
                .ifPresent(record -> violations.add("%s never read %d records, such as %s"
                        .formatted(reader, log.records().size() - values.size(), record))));
        return Verdict.of(
                violations,
                "%d consumers and groups read every record; %d truncations followed a failover"
                        .formatted(valuesByReader.size(), history.resets().size()));
    }

    /** A member in any region may resume from an offset that a member in the lost region has committed. */
    private boolean isAllowed(Reset reset) {
        Client client = reset.client();
        return reset.isTruncation()
                && history.failover()
                        .filter(failover -> reset.nanos() > failover.lostNanos())
                        .filter(failover ->
                                client.role().isMember() || client.region().equals(failover.region()))
                        .isPresent();
    }
}
