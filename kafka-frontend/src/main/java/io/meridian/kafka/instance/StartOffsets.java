// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.group.ReadOffsets;
import io.meridian.engine.topic.instance.ConsumerInstance.OffsetReset;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.leader.Leadership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Decides where an instance starts in a partition, and where it continues if its position is out of range. Blocks. */
record StartOffsets(Leadership leadership, String group, OffsetReset reset) {
    /**
     * The positions that were found. A partition is left out while an open transaction may change its committed offset.
     *
     * @param latest those that are the end of their partition. They must be committed before they are used: the
     *     partition's next owner would otherwise start at a later end, and skip the records in between
     * @param refused those that have no valid offset, if the policy is {@code none}
     */
    record Found(List<PartitionOffset> others, List<PartitionOffset> latest, List<PartitionOffset> refused) {
        static final Found NONE = new Found(List.of(), List.of(), List.of());
    }

    /** For partitions that have just been assigned. */
    Found ofNew(List<PartitionOffset> partitions) {
        return partitions.isEmpty() ? Found.NONE : inRange(committedOr(partitions));
    }

    /** Replaces each offset by the group's, if it has one. Leaves out those that an open transaction may change. */
    List<PartitionOffset> committedOr(List<PartitionOffset> partitions) {
        Map<String, List<Integer>> wanted = partitions.stream()
                .collect(Collectors.groupingBy(
                        each -> each.topic().name(),
                        Collectors.mapping(PartitionOffset::partition, Collectors.toList())));
        ReadOffsets query = new ReadOffsets(
                group,
                Optional.of(wanted.entrySet().stream()
                        .map(topic -> new ReadOffsets.Wanted(topic.getKey(), topic.getValue()))
                        .toList()));
        Map<TopicPartition, ReadOffsets.Position> committed = leadership.run(query).stream()
                .collect(Collectors.toMap(each -> new TopicPartition(each.topic(), each.partition()), each -> each));
        List<PartitionOffset> stable = new ArrayList<>();
        for (PartitionOffset each : partitions) {
            ReadOffsets.Position found =
                    committed.get(new TopicPartition(each.topic().name(), each.partition()));
            if (found != null && !found.isPending()) {
                stable.add(found.committed()
                        .map(offset -> each.at(offset.offset()))
                        .orElse(each));
            }
        }
        return stable;
    }

    /** Keeps the positions that are in range, and replaces the others. A negative offset means that there is none. */
    Found inRange(List<PartitionOffset> positions) {
        List<ReadPartitions.Result> ranges = leadership.run(new ReadPartitions(positions.stream()
                .map(each -> new ReadPartitions.Position(each.topic(), each.partition(), -1))
                .toList()));
        List<PartitionOffset> others = new ArrayList<>();
        List<PartitionOffset> latest = new ArrayList<>();
        List<PartitionOffset> refused = new ArrayList<>();
        for (int i = 0; i < positions.size(); i++) {
            PartitionOffset position = positions.get(i);
            ReadPartitions.Result range = ranges.get(i);
            long offset = position.offset();
            if (range.error() != TopicError.NONE) {
                continue;
            }
            if (offset >= range.startOffset() && offset <= range.endOffset()) {
                others.add(position);
            } else if (reset == OffsetReset.NONE) {
                refused.add(position);
            } else if (reset == OffsetReset.EARLIEST || (offset >= 0 && offset < range.startOffset())) {
                // A consumer that retention has overtaken must not also skip the records that are left.
                others.add(position.at(range.startOffset()));
            } else {
                latest.add(position.at(range.stableOffset()));
            }
        }
        return new Found(others, latest, refused);
    }
}
