// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.topic.group.CommittedOffset;
import io.meridian.engine.topic.group.CoordinatorOperations.Commit;
import io.meridian.engine.topic.group.CoordinatorOperations.Deletion;
import io.meridian.engine.topic.group.PendingOffsets;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.timeline.SnapshotRegistry;

/**
 * Requests about offsets. The shard only checks the member and its generation or epoch: its offset records are neither
 * replayed nor stored, because the engine has rows of its own for them.
 */
record ShardOffsets(GroupCoordinatorShard shard, TopicsImage topics, Round round) {
    OffsetCommitResponseData commit(RequestContext context, OffsetCommitRequestData request) {
        request.topics().forEach(topic -> topic.setTopicId(topics.idOf(topic.name())));
        CoordinatorResult<OffsetCommitResponseData, CoordinatorRecord> result = shard.commitOffset(context, request);
        Queue<CoordinatorRecord> accepted = new ArrayDeque<>(result.records());
        result.response().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.errorCode() == Errors.NONE.code())
                .forEach(partition -> round.commit(
                        commitOf(accepted.remove(), Optional.empty()), error -> partition.setErrorCode(error.code())));
        return result.response();
    }

    TxnOffsetCommitResponseData commit(RequestContext context, TxnOffsetCommitRequestData request) {
        request.topics().forEach(topic -> topic.setTopicId(topics.idOf(topic.name())));
        CoordinatorResult<TxnOffsetCommitResponseData, CoordinatorRecord> result =
                shard.commitTransactionalOffset(context, request);
        Optional<PendingOffsets.Transaction> transaction = Optional.of(new PendingOffsets.Transaction(
                request.transactionalId(), request.producerId(), request.producerEpoch()));
        Queue<CoordinatorRecord> accepted = new ArrayDeque<>(result.records());
        result.response().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.errorCode() == Errors.NONE.code())
                .forEach(partition -> round.commit(
                        commitOf(accepted.remove(), transaction),
                        // Kafka has never sent PRODUCER_FENCED for this request.
                        error -> partition.setErrorCode(
                                (error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error).code())));
        return result.response();
    }

    private static Commit commitOf(CoordinatorRecord record, Optional<PendingOffsets.Transaction> transaction) {
        OffsetCommitKey key = (OffsetCommitKey) record.key();
        OffsetCommitValue value = (OffsetCommitValue) record.value().message();
        CommittedOffset offset = new CommittedOffset(value.offset(), value.leaderEpoch(), value.metadata());
        return new Commit(key.group(), key.topic(), key.partition(), offset, transaction);
    }

    /** Only checks the member. Its node reads the offsets itself. */
    OffsetFetchResponseData checkFetch(OffsetFetchRequestData request) {
        request.groups().forEach(group -> shard.fetchOffsets(group, SnapshotRegistry.LATEST_EPOCH));
        return new OffsetFetchResponseData();
    }

    OffsetDeleteResponseData delete(RequestContext context, OffsetDeleteRequestData request) {
        OffsetDeleteResponseData response =
                shard.deleteOffsets(context, request).response();
        response.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.errorCode() == Errors.NONE.code())
                        .forEach(partition -> round.deleteOffset(
                                new Deletion(request.groupId(), topic.name(), partition.partitionIndex()))));
        return response;
    }
}
