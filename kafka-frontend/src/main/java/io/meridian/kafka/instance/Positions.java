// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.instance.ConsumerInstance.Assigned;
import io.meridian.engine.topic.instance.ConsumerInstance.Position;
import io.meridian.engine.topic.model.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** An instance's partitions, with the offset of the next record that it returns from each. */
final class Positions {
    private final Map<PartitionRef, Position> all = new LinkedHashMap<>();

    /** The offset after the records that were last rewound in a partition. It is not saved. */
    private final Map<PartitionRef, Long> lostUntil = new HashMap<>();

    Positions(List<Assigned> saved) {
        saved.forEach(topic -> topic.positions()
                .forEach(position -> all.put(new PartitionRef(topic.topic(), position.partition()), position)));
    }

    List<Assigned> toAssigned() {
        Map<Topic.Ref, Assigned> topics = new LinkedHashMap<>();
        all.forEach((partition, position) -> topics.computeIfAbsent(
                        partition.topic(), topic -> new Assigned(topic, new ArrayList<>()))
                .positions()
                .add(position));
        return List.copyOf(topics.values());
    }

    /** A view, from which partitions may be removed. */
    Set<PartitionRef> partitions() {
        return all.keySet();
    }

    /** Adds a partition without a position, unless it is there. */
    void add(PartitionRef partition) {
        all.putIfAbsent(partition, new Position(partition.partition(), Position.UNKNOWN, false));
    }

    /** Sets a position from which no record has been returned. */
    void seek(PartitionOffset to) {
        all.put(to.ref(), new Position(to.partition(), to.offset(), false));
    }

    boolean isAt(PartitionOffset expected) {
        Position position = all.get(expected.ref());
        return position != null && position.offset() == expected.offset();
    }

    boolean isBefore(PartitionOffset other) {
        Position position = all.get(other.ref());
        return position != null && position.offset() < other.offset();
    }

    /** Moves a position past records that have been returned, unless it has moved since they were read. */
    void advance(InstanceCalls.Advance advance) {
        if (isAt(advance.from())) {
            all.put(advance.from().ref(), new Position(advance.from().partition(), advance.nextOffset(), true));
        }
    }

    /**
     * Moves positions back to the records of a lost response. It does so once for each record, or an instance would
     * never progress behind a proxy that resets every connection.
     */
    void rewind(List<InstanceCalls.Advance> lost) {
        lostUntil.keySet().retainAll(all.keySet());
        lost.forEach(this::rewind);
    }

    private void rewind(InstanceCalls.Advance lost) {
        PartitionRef partition = lost.from().ref();
        long from = Math.max(lost.from().offset(), lostUntil.getOrDefault(partition, 0L));
        Position position = all.get(partition);
        if (position != null && from < Math.min(position.offset(), lost.nextOffset())) {
            // Uncommitted, so that the next automatic commit corrects one that has passed the records.
            all.put(partition, new Position(partition.partition(), from, true));
            lostUntil.put(partition, lost.nextOffset());
        }
    }

    /**
     * Whether an offset lies beyond a lost response whose records have not been returned again. An offset within the
     * response, or at its end, shows that the client has received it after all.
     */
    boolean skipsLostRecords(List<PartitionOffset> offsets) {
        Map<TopicPartition, Long> wanted = byName(offsets);
        return lostUntil.entrySet().stream()
                .map(lost -> lost.getKey().at(lost.getValue()))
                .filter(this::isBefore)
                .anyMatch(end ->
                        wanted.getOrDefault(new TopicPartition(end.topic().name(), end.partition()), 0L)
                                > end.offset());
    }

    /** A client names topics without their ids. */
    private static Map<TopicPartition, Long> byName(List<PartitionOffset> offsets) {
        Map<TopicPartition, Long> named = new HashMap<>();
        offsets.forEach(each -> named.put(new TopicPartition(each.topic().name(), each.partition()), each.offset()));
        return named;
    }

    void onCommitted(List<PartitionOffset> offsets) {
        Map<TopicPartition, Long> committed = byName(offsets);
        all.replaceAll((partition, position) -> {
            Long offset = committed.get(new TopicPartition(partition.topic().name(), partition.partition()));
            return offset != null && offset >= position.offset()
                    ? new Position(position.partition(), position.offset(), false)
                    : position;
        });
    }

    List<PartitionOffset> known() {
        return select(position -> position.offset() != Position.UNKNOWN);
    }

    List<PartitionOffset> unknown() {
        return select(position -> position.offset() == Position.UNKNOWN);
    }

    List<PartitionOffset> uncommitted() {
        return select(Position::isUncommitted);
    }

    private List<PartitionOffset> select(Predicate<Position> isWanted) {
        return all.entrySet().stream()
                .filter(entry -> isWanted.test(entry.getValue()))
                .map(entry -> entry.getKey().at(entry.getValue().offset()))
                .toList();
    }
}
