// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a group's offsets with their lag: of some partitions, or else all that it has. Unknown ones are left out. */
public record ReadOffsets(String group, Optional<List<Wanted>> wanted)
        implements TopicOperation.Read<List<ReadOffsets.Position>> {
    /** Some partitions of a topic. */
    public record Wanted(String topic, List<Integer> partitions) {}

    /**
     * Where a group stands in a partition.
     *
     * @param isPending whether an open transaction may change the offset
     * @param lag the offsets from the committed one, or from the partition's start if that is later, up to its end
     */
    public record Position(
            String topic,
            int partition,
            Optional<CommittedOffset> committed,
            boolean isPending,
            long endOffset,
            long lag) {}

    public static ReadOffsets all(String group) {
        return new ReadOffsets(group, Optional.empty());
    }

    @Override
    public List<Position> run(TopicState state) {
        CommittedOffsets offsets = new CommittedOffsets(state);
        List<Position> positions = new ArrayList<>();
        if (wanted.isEmpty()) {
            offsets.of(group)
                    .forEach(row -> state.topics().find(row.key().firstNumber()).ifPresent(topic -> {
                        int partition = (int) row.key().afterNumber().firstNumber();
                        positions.add(positionOf(state, topic, partition, Optional.of(row.value())));
                    }));
        }
        for (Wanted some : wanted.orElse(List.of())) {
            state.topics()
                    .find(some.topic)
                    .ifPresent(topic -> some.partitions.stream()
                            .filter(partition -> partition >= 0 && partition < topic.partitions())
                            .map(partition ->
                                    positionOf(state, topic, partition, offsets.find(group, topic, partition)))
                            .forEach(positions::add));
        }
        return positions;
    }

    private Position positionOf(TopicState state, Topic topic, int partition, Optional<CommittedOffset> stored) {
        Partition range = state.log(topic, partition).partition();
        // Not when it is stored, because the commit may arrive before the divergence is known.
        Optional<CommittedOffset> committed = stored.map(each -> new CommittedOffset(
                range.beforeDivergence(each.leaderEpoch(), each.offset()), each.leaderEpoch(), each.metadata()));
        long next =
                Math.clamp(committed.map(CommittedOffset::offset).orElse(0L), range.startOffset(), range.endOffset());
        boolean isPending = PendingOffsets.of(state)
                .filter(pending -> pending.contains(state, group, topic, partition))
                .isPresent();
        return new Position(topic.name(), partition, committed, isPending, range.endOffset(), range.endOffset() - next);
    }
}
