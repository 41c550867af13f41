// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The topic as the first region's final consumer read it, against which everything else is compared. */
final class FinalLog {
    private final Optional<Failover> failover;
    private final List<Read> records;
    private final Map<String, Read> byValue = new HashMap<>();
    private final Map<Integer, NavigableMap<Long, Read>> partitions = new HashMap<>();

    /** A failover loses only a tail, so it keeps whatever was acknowledged before this time. */
    private final long keptUntilNanos;

    FinalLog(TopicHistory history) {
        Client reader = new Client(Client.Role.FINAL, history.regions().getFirst());
        failover = history.failover();
        records = history.reads().stream()
                .filter(read -> read.client().equals(reader))
                .toList();
        for (Read record : records) {
            byValue.putIfAbsent(record.value(), record);
            partition(record.partition()).put(record.offset(), record);
        }
        long lostNanos = failover.map(Failover::lostNanos).orElse(Long.MIN_VALUE);
        keptUntilNanos = history.sends().stream()
                .filter(send -> send.isAcknowledged() && send.returnNanos() < lostNanos)
                .filter(send -> contains(send.value()))
                .mapToLong(Send::callNanos)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /** In the order of their offsets within each partition. */
    List<Read> records() {
        return records;
    }

    boolean contains(String value) {
        return byValue.containsKey(value);
    }

    /** Whether the log has the record that was read, at that offset and in that epoch. */
    boolean has(Read read) {
        Read stored = partition(read.partition()).get(read.offset());
        return stored != null && stored.value().equals(read.value()) && stored.epoch() == read.epoch();
    }

    /** The records from one offset up to, but excluding, a higher one. */
    Collection<Read> between(int partition, long from, long until) {
        return partition(partition).subMap(from, until).values();
    }

    /** Whether a failover was allowed to lose this write, even if it was acknowledged. */
    boolean mayHaveLost(Write write) {
        return write.returnNanos() >= keptUntilNanos
                && failover.filter(it -> it.mayServeLostHistory(write.client(), write.callNanos()))
                        .isPresent();
    }

    private NavigableMap<Long, Read> partition(int partition) {
        return partitions.computeIfAbsent(partition, _ -> new TreeMap<>());
    }
}
