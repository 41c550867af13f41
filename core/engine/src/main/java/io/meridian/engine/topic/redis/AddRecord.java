// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.redis;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.Partitioner;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One record of TOPIC.ADD.
 *
 * @param value null for a tombstone
 * @param timestamp empty for the time of the log entry
 */
public record AddRecord(
        String topic,
        OptionalInt partition,
        OptionalLong timestamp,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<BatchBuilder.Header> headers) {
    /** Where a record was stored. */
    public record Stored(int partition, long offset) {}

    /** Finds a topic, or creates it if the policy allows that. */
    public static Topic topicOf(TopicState state, String name, CommandPolicy policy) {
        return policy.createdPartitions() > 0
                ? new EnsureTopic(name, policy.createdPartitions(), policy.defaults()).run(state)
                : state.topics().require(Topic.Ref.of(name));
    }

    /**
     * Appends the record with the checks of a Produce request; throws a {@link TopicError} if it is refused.
     *
     * @param random chooses the partition of a record that has neither one nor a key
     */
    public Stored appendTo(TopicState state, CommandPolicy policy, long random) {
        Topic target = topicOf(state, topic, policy);
        // Before the record is copied into a batch.
        if (contentBytes() > target.config().batchBytesMax()) {
            throw TopicError.MESSAGE_TOO_LARGE.because("the record has " + contentBytes()
                    + " bytes, and max.message.bytes is " + target.config().batchBytesMax());
        }
        int index = partition.orElseGet(() -> key == null
                ? Math.floorMod(random, target.partitions())
                : Partitioner.partitionOf(key, target.partitions()));
        long millis = timestamp.orElse(state.nowMillis());
        Bytes batch = new BatchBuilder(millis).add(key, value, headers).build();
        Append.Result result = new Append(List.of(new Append.Batch(topic, index, batch, key == null, millis)))
                .run(state)
                .getFirst();
        result.refusal().ifPresent(refusal -> {
            throw refusal.error().because(refusal.reason());
        });
        return new Stored(index, result.baseOffset());
    }

    /** The length of the key, the value and the headers. */
    public long contentBytes() {
        long bytes = lengthOf(key) + lengthOf(value);
        for (BatchBuilder.Header header : headers) {
            bytes += lengthOf(header.name()) + lengthOf(header.value());
        }
        return bytes;
    }

    private static long lengthOf(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }
}
