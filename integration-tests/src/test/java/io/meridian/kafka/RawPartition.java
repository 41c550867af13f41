// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.kafka.fetch.OffsetLookup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Raw requests about one partition. */
record RawPartition(RawKafka raw, String topic, int index) {
    /** Creates a topic with two partitions and these configs, and returns its first partition. */
    static RawPartition create(RawKafka raw, Map<String, String> configs) {
        CreatableTopic topic = new CreatableTopic()
                .setName(KafkaFixture.unique("raw"))
                .setNumPartitions(2)
                .setReplicationFactor((short) 1);
        configs.forEach((name, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(name).setValue(value)));
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(topic);
        assertThat(raw.call(request, 7, CreateTopicsResponseData.class)
                        .topics()
                        .find(topic.name())
                        .errorCode())
                .isZero();
        return new RawPartition(raw, topic.name(), 0);
    }

    RawPartition at(int partition) {
        return new RawPartition(raw, topic, partition);
    }

    RawPartition through(RawKafka other) {
        return new RawPartition(other, topic, index);
    }

    /** A batch with a record for each timestamp. */
    static MemoryRecords batchAt(long... timestamps) {
        return MemoryRecords.withRecords(
                Compression.gzip().build(),
                LongStream.of(timestamps)
                        .mapToObj(millis -> new SimpleRecord(millis, new byte[1], new byte[10]))
                        .toArray(SimpleRecord[]::new));
    }

    static MemoryRecords batchOf(int valueBytes) {
        return MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]));
    }

    ProduceRequestData produceRequest(MemoryRecords batch) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(index).setRecords(batch))));
        return request;
    }

    PartitionProduceResponse produce(MemoryRecords batch) {
        return produced(raw.send(produceRequest(batch), 11));
    }

    PartitionProduceResponse produced(RequestHeader sent) {
        return raw.receive(sent, ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
    }

    /** A request that does not wait. */
    FetchRequestData fetchRequest(long offset) {
        FetchPartition partition =
                new FetchPartition().setPartition(index).setFetchOffset(offset).setPartitionMaxBytes(Integer.MAX_VALUE);
        return new FetchRequestData()
                .setMinBytes(1)
                .setTopics(
                        List.of(new FetchTopic().setTopic(topic).setPartitions(new ArrayList<>(List.of(partition)))));
    }

    PartitionData fetch(long offset) {
        return fetch(fetchRequest(offset));
    }

    PartitionData fetch(FetchRequestData request) {
        return fetched(raw.send(request, 12));
    }

    PartitionData fetched(RequestHeader sent) {
        return raw.receive(sent, FetchResponseData.class)
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }

    static List<Long> offsetsOf(PartitionData fetched) {
        assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NONE);
        List<Long> offsets = new ArrayList<>();
        FetchResponse.recordsOrFail(fetched).records().forEach(record -> offsets.add(record.offset()));
        return offsets;
    }

    ListOffsetsPartitionResponse listOffset(long timestamp) {
        return listOffsets(timestamp, index).getFirst();
    }

    /** One request about several partitions of the topic. */
    List<ListOffsetsPartitionResponse> listOffsets(long timestamp, int... indexes) {
        List<ListOffsetsPartition> partitions = Arrays.stream(indexes)
                .mapToObj(each ->
                        new ListOffsetsPartition().setPartitionIndex(each).setTimestamp(timestamp))
                .toList();
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(partitions)));
        return raw.call(request, 7, ListOffsetsResponseData.class)
                .topics()
                .getFirst()
                .partitions();
    }

    long endOffset() {
        return listOffset(OffsetLookup.LATEST).offset();
    }
}
