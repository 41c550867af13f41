// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.LocalCluster;
import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.admin.AdminOperations.ReadOverviews;
import io.meridian.engine.topic.model.Partition;
import java.util.List;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Reads and fills the topics of the default database without a Kafka client. */
record TopicProbe(LocalCluster cluster, String node) {
    void append(String topic, int partition) {
        long nowMillis = System.currentTimeMillis();
        Bytes batch = new BatchBuilder(nowMillis)
                .add(Bytes.of("key"), Bytes.of("value"), List.of())
                .build();
        Append append = new Append(List.of(new Append.Batch(topic, partition, batch, false, nowMillis)));
        assertThat(HandlerPort.inSession(cluster, node, session -> session.write(append))
                        .join()
                        .getFirst()
                        .refusal())
                .isEmpty();
    }

    Partition partition(String topic, int partition) {
        ReadOverviews query = new ReadOverviews(ReadTopics.named(List.of(topic)));
        return HandlerPort.inSession(cluster, node, session -> session.readLinearizable(query))
                .join()
                .getFirst()
                .partitions()
                .get(partition);
    }

    static MetadataRequestData metadataOf(String topic, boolean mayCreate) {
        return new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)))
                .setAllowAutoTopicCreation(mayCreate);
    }

    MetadataResponseData metadata(MetadataRequestData request) {
        try (RawKafka raw = RawKafka.connect(cluster.kafka(node))) {
            return raw.call(request, 12, MetadataResponseData.class);
        }
    }

    Errors errorOf(String topic, boolean mayCreate) {
        return Errors.forCode(
                metadata(metadataOf(topic, mayCreate)).topics().find(topic).errorCode());
    }
}
