// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaApi;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicIds;
import io.meridian.kafka.record.Batches;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;

/** Serves Fetch. It never opens a fetch session, so clients name all their partitions in each request. */
public final class FetchApi {
    private static final int VERSION_WITH_IDS = 13;

    private FetchApi() {}

    public static KafkaApi api() {
        return KafkaApi.of(ApiKeys.FETCH, 4, VERSION_WITH_IDS, FetchRequestData.class, FetchApi::fetch)
                .withNote("There are no fetch sessions and no preferred replicas. The high watermark is what the "
                        + "node's replica has applied, and `fetch.min.bytes` is compared with an estimate.");
    }

    private static FetchResponseData fetch(KafkaCall call, FetchRequestData request) {
        FetchResponseData response = new FetchResponseData();
        if (!new FetchMetadata(request.sessionId(), request.sessionEpoch()).isFull()) {
            return response.setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
        }
        List<FetchPosition> positions = new ArrayList<>();
        for (FetchTopic topic : request.topics()) {
            Topic.Ref ref = call.version() >= VERSION_WITH_IDS
                    ? Topic.Ref.of(TopicIds.idOf(topic.topicId()))
                    : Topic.Ref.of(topic.topic());
            for (FetchPartition partition : topic.partitions()) {
                positions.add(new FetchPosition(
                        ref,
                        partition.partition(),
                        partition.fetchOffset(),
                        partition.partitionMaxBytes(),
                        partition.currentLeaderEpoch()));
            }
        }
        boolean isCommittedOnly = request.isolationLevel() == IsolationLevel.READ_COMMITTED.id();
        FetchOptions options =
                new FetchOptions(request.maxWaitMs(), request.minBytes(), request.maxBytes(), isCommittedOnly);
        Iterator<FetchedBatches> fetched = fetch(call, positions, options).iterator();
        for (FetchTopic topic : request.topics()) {
            FetchableTopicResponse partitions =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            for (FetchPartition partition : topic.partitions()) {
                partitions
                        .partitions()
                        .add(partitionOf(fetched.next(), isCommittedOnly).setPartitionIndex(partition.partition()));
            }
            response.responses().add(partitions);
        }
        return response;
    }

    /** Reports a failure in each partition, because only there does it make clients back off and refresh metadata. */
    private static List<FetchedBatches> fetch(KafkaCall call, List<FetchPosition> positions, FetchOptions options) {
        try {
            List<FetchedBatches> fetched = new BatchFetcher(call.session(), call::reserve).fetch(positions, options);
            for (int i = 0; i < fetched.size(); i++) {
                Bytes batches = fetched.get(i).batches();
                call.session().countConsumed(recordsFrom(positions.get(i).offset(), batches), batches.length());
            }
            return fetched;
        } catch (CommandException failed) {
            return Collections.nCopies(
                    positions.size(),
                    FetchedBatches.failed(KafkaErrors.of(failed, ApiKeys.FETCH).error()));
        }
    }

    /** The first batch may start before the offset, and the consumer then skips those records. */
    private static long recordsFrom(long offset, Bytes batches) {
        return Batches.split(batches).stream()
                .map(BatchHeader::of)
                .filter(header -> !header.isControl())
                .mapToLong(header -> Math.min(header.recordCount(), header.endOffset() - offset))
                .sum();
    }

    private static PartitionData partitionOf(FetchedBatches fetched, boolean isCommittedOnly) {
        // librdkafka cannot parse null in the place of records.
        PartitionData partition = new PartitionData()
                .setErrorCode(fetched.error().code())
                .setHighWatermark(-1)
                .setAbortedTransactions(null)
                .setRecords(MemoryRecords.readableRecords(Batches.bufferOf(fetched.batches())));
        if (fetched.isFailed()) {
            return partition;
        }
        ReadPartitions.Result state = fetched.state();
        return partition
                .setHighWatermark(state.endOffset())
                .setLastStableOffset(state.stableOffset())
                .setLogStartOffset(state.startOffset())
                .setAbortedTransactions(isCommittedOnly ? abortedIn(fetched) : null);
    }

    private static List<AbortedTransaction> abortedIn(FetchedBatches fetched) {
        if (fetched.batches().isEmpty() || fetched.state().aborted().isEmpty()) {
            return List.of();
        }
        long endOffset =
                BatchHeader.of(Batches.split(fetched.batches()).getLast()).endOffset();
        return fetched.state().aborted().stream()
                .filter(range -> range.firstOffset() < endOffset)
                .map(range -> new AbortedTransaction()
                        .setProducerId(range.producerId())
                        .setFirstOffset(range.firstOffset()))
                .toList();
    }
}
