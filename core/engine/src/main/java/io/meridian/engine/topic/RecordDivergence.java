// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.model.Partition;
import java.util.List;

/**
 * Records where partitions differ from the copy in a Raft group that missed a move's switch and kept serving. Consumers
 * that have read from that copy then detect a truncation. Repeating it changes nothing but the leader epoch.
 *
 * @param epoch the copy's current leader epoch
 * @param isLast whether all other partitions have been recorded. The leader epoch then rises above the copy's, which
 *     makes consumers validate their positions
 */
@Replay.As(Replay.IGNORED)
public record RecordDivergence(int epoch, List<Copy> partitions, boolean isLast)
        implements TopicOperation.Removal<Boolean> {
    /** The leader epochs of one partition in that group. Topics go by name, as a consumer's positions do. */
    public record Copy(String topic, int partition, List<Partition.EpochStart> epochs) {}

    @Override
    public Boolean run(TopicState state) {
        for (Copy copy : partitions) {
            state.topics()
                    .find(copy.topic)
                    .filter(topic -> copy.partition < topic.partitions())
                    .ifPresent(topic -> record(state, state.log(topic, copy.partition), copy));
        }
        if (isLast) {
            state.changeTotals(totals -> totals.withEpochAtLeast(epoch));
            state.raiseEpoch();
        }
        return true;
    }

    private void record(TopicState state, PartitionLog log, Copy copy) {
        state.tables().put(TopicTables.PARTITIONS, log.key(), log.partition().divergedFrom(copy.epochs, epoch));
    }
}
