// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.topic.ReadBounds;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.TopicSession;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Serves ListOffsets and OffsetForLeaderEpoch. */
public final class OffsetApis {
    private static final int VERSION_WITH_EPOCHS = 4;
    private static final int VERSION_WITH_MAX_TIMESTAMP = 7;

    public static final List<KafkaApi> ALL = List.of(
            KafkaApi.of(
                            ApiKeys.LIST_OFFSETS,
                            1,
                            VERSION_WITH_MAX_TIMESTAMP,
                            ListOffsetsRequestData.class,
                            OffsetApis::listOffsets)
                    .withNote("Linearizable, unless it asks only for earliest offsets. Searches by time skip deleted "
                            + "records and transaction markers."),
            KafkaApi.of(
                            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                            2,
                            4,
                            OffsetForLeaderEpochRequestData.class,
                            OffsetApis::findEpochEnds)
                    .withNote("Linearizable. All partitions of a database have one epoch, which rises only with a "
                            + "failover or a restore, to the number of seconds since 2025."));

    private OffsetApis() {}

    private static ListOffsetsResponseData listOffsets(KafkaCall call, ListOffsetsRequestData request) {
        Set<TopicPartition> duplicates = ((ListOffsetsRequest) call.request()).duplicatePartitions();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        List<OffsetLookup.Query> queries = new ArrayList<>();
        List<ListOffsetsPartitionResponse> answers = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse partitions = new ListOffsetsTopicResponse().setName(topic.name());
            response.topics().add(partitions);
            for (ListOffsetsPartition wanted : topic.partitions()) {
                ListOffsetsPartitionResponse answer =
                        new ListOffsetsPartitionResponse().setPartitionIndex(wanted.partitionIndex());
                partitions.partitions().add(answer);
                if (duplicates.contains(new TopicPartition(topic.name(), wanted.partitionIndex()))) {
                    answer.setErrorCode(Errors.INVALID_REQUEST.code());
                } else if (wanted.timestamp() == OffsetLookup.MAX_TIMESTAMP
                        && call.version() < VERSION_WITH_MAX_TIMESTAMP) {
                    answer.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
                } else {
                    queries.add(new OffsetLookup.Query(
                            topic.name(), wanted.partitionIndex(), wanted.timestamp(), wanted.currentLeaderEpoch()));
                    answers.add(answer);
                }
            }
        }
        List<OffsetLookup.Found> found = new OffsetLookup(call.session())
                .find(queries, request.isolationLevel() == IsolationLevel.READ_COMMITTED.id());
        for (int i = 0; i < found.size(); i++) {
            OffsetLookup.Found each = found.get(i);
            answers.get(i)
                    .setErrorCode(each.error().code())
                    .setOffset(each.offset())
                    .setTimestamp(each.timestamp())
                    .setLeaderEpoch(
                            call.version() >= VERSION_WITH_EPOCHS ? each.leaderEpoch() : FetchPosition.NO_EPOCH);
        }
        return response;
    }

    private static OffsetForLeaderEpochResponseData findEpochEnds(
            KafkaCall call, OffsetForLeaderEpochRequestData request) {
        TopicSession session = call.session();
        List<ReadBounds.Wanted> wanted = request.topics().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(each -> new ReadBounds.Wanted(topic.topic(), each.partition())))
                .toList();
        session.policy().checkRequestSize(wanted.size());
        // The end on a lagging replica would look like a truncation.
        Iterator<ReadBounds.Result> bounds =
                session.readLinearizable(new ReadBounds(wanted)).iterator();
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        for (OffsetForLeaderTopic topic : request.topics()) {
            boolean isAllowed = session.rights().mayDescribe(topic.topic());
            OffsetForLeaderTopicResult partitions = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            response.topics().add(partitions);
            for (OffsetForLeaderPartition partition : topic.partitions()) {
                ReadBounds.Result state = bounds.next();
                Errors error = isAllowed
                        ? OffsetLookup.errorOf(partition.currentLeaderEpoch(), state)
                        : Errors.TOPIC_AUTHORIZATION_FAILED;
                LeaderEpochs.End end = error == Errors.NONE
                        ? LeaderEpochs.endOf(partition.leaderEpoch(), state)
                        : LeaderEpochs.End.UNKNOWN;
                partitions
                        .partitions()
                        .add(new EpochEndOffset()
                                .setPartition(partition.partition())
                                .setErrorCode(error.code())
                                .setLeaderEpoch(end.epoch())
                                .setEndOffset(end.offset()));
            }
        }
        return response;
    }
}
