// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.cluster.TopicLookup;
import io.meridian.kafka.record.BatchChecker;
import io.meridian.kafka.record.Batches;
import io.meridian.router.Router;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Appends plain records as a Kafka producer would: it creates topics if that is allowed, chooses partitions, and builds
 * batches. For the session's thread.
 */
public record RecordProducer(Router router, TopicAdmin admin) {
    /** The records of one batch, with their indexes in the caller's list. */
    private static final class Draft {
        private final TopicPartition target;
        private final List<Integer> indexes = new ArrayList<>();
        private final List<SimpleRecord> records = new ArrayList<>();
        private long bytes = BatchHeader.BYTES;

        Draft(TopicPartition target) {
            this.target = target;
        }
    }

    /**
     * Appends records in one write, and returns their outcomes in the same order. The records of one batch succeed or
     * fail together. If the write as a whole fails, this throws what {@link KafkaErrors} translates.
     */
    public List<Produced> produce(List<NewRecord> records) {
        Map<String, ApiError> refusals = new HashMap<>();
        Map<String, Topic> topics =
                findTopics(records.stream().map(NewRecord::topic).distinct().toList(), refusals);
        Produced[] outcomes = new Produced[records.size()];
        List<Draft> drafts = new ArrayList<>();
        Map<TopicPartition, Draft> open = new HashMap<>();
        long nowMillis = System.currentTimeMillis();
        // Like Kafka's sticky partitioner, this keeps the records without a key together.
        int sticky = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
        for (int i = 0; i < outcomes.length; i++) {
            NewRecord record = records.get(i);
            Topic topic = topics.get(record.topic());
            if (topic == null || record.timestamp().orElse(0) < 0) {
                ApiError error = refusals.getOrDefault(
                        record.topic(), new ApiError(Errors.INVALID_TIMESTAMP, "a timestamp must not be negative"));
                outcomes[i] = Produced.failed(record.topic(), record.partition().orElse(-1), error);
                continue;
            }
            TopicPartition target = new TopicPartition(topic.name(), partitionOf(record, topic, sticky));
            SimpleRecord simple = simpleOf(record, nowMillis);
            int bytes = sizeBoundOf(simple);
            Draft draft = open.get(target);
            if (draft == null || draft.bytes + bytes > topic.config().batchBytesMax()) {
                draft = new Draft(target);
                open.put(target, draft);
                drafts.add(draft);
            }
            draft.indexes.add(i);
            draft.records.add(simple);
            draft.bytes += bytes;
        }
        append(drafts, outcomes);
        return List.of(outcomes);
    }

    /** Returns the topics that may be produced to, and adds the reason for each of the others to the refusals. */
    private Map<String, Topic> findTopics(List<String> names, Map<String, ApiError> refusals) {
        TopicSession session = admin.session();
        session.policy().checkRequestSize(names.size());
        List<Topic.Ref> allowed = new ArrayList<>();
        for (String name : names) {
            if (!Topic.isValidName(name)) {
                refusals.put(name, KafkaErrors.of(Topic.invalidName()));
            } else if (!session.rights().mayProduce(name)) {
                refusals.put(
                        name,
                        new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED, "the user may not produce to topic " + name));
            } else {
                allowed.add(Topic.Ref.of(name));
            }
        }
        Map<String, Topic> topics = new HashMap<>();
        if (allowed.isEmpty()) {
            return topics;
        }
        TopicLookup.Found found = new TopicLookup(router, session).find(allowed);
        found.result().topics().forEach(topic -> topics.put(topic.name(), topic));
        for (Topic.Ref ref : allowed) {
            if (topics.containsKey(ref.name())) {
                continue;
            }
            if (found.doubt().isPresent() || !admin.mayCreateAutomatically(ref.name())) {
                refusals.put(ref.name(), found.doubt().orElseGet(() -> KafkaErrors.of(ref.unknown())));
                continue;
            }
            try {
                topics.put(ref.name(), admin.createAutomatically(ref.name()).join());
            } catch (CompletionException failed) {
                refusals.put(ref.name(), KafkaErrors.of(failed));
            }
        }
        return topics;
    }

    /** A key goes to the partition that Java's producer would choose for it. */
    private static int partitionOf(NewRecord record, Topic topic, int sticky) {
        Bytes key = record.key();
        return record.partition()
                .orElseGet(() ->
                        (key == null ? sticky : Utils.toPositive(Utils.murmur2(key.toArray()))) % topic.partitions());
    }

    private static SimpleRecord simpleOf(NewRecord record, long nowMillis) {
        Header[] headers = record.headers().stream()
                .map(header -> new RecordHeader(Batches.bufferOf(header.name()), bufferOf(header.value())))
                .toArray(Header[]::new);
        return new SimpleRecord(
                record.timestamp().orElse(nowMillis), bufferOf(record.key()), bufferOf(record.value()), headers);
    }

    private static @Nullable ByteBuffer bufferOf(@Nullable Bytes bytes) {
        return bytes == null ? null : Batches.bufferOf(bytes);
    }

    private static int sizeBoundOf(SimpleRecord record) {
        return DefaultRecord.sizeInBytes(
                Integer.MAX_VALUE, Long.MAX_VALUE, record.key(), record.value(), record.headers());
    }

    private void append(List<Draft> drafts, Produced[] outcomes) {
        BatchChecker checker = new BatchChecker(true);
        List<Draft> valid = new ArrayList<>();
        List<Append.Batch> batches = new ArrayList<>();
        for (Draft draft : drafts) {
            MemoryRecords batch =
                    MemoryRecords.withRecords(Compression.NONE, draft.records.toArray(SimpleRecord[]::new));
            try {
                batches.add(
                        checker.check(draft.target.topic(), draft.target.partition(), Batches.bytesOf(batch.buffer())));
                valid.add(draft);
            } catch (ApiException invalid) {
                fail(draft, KafkaErrors.of(invalid), outcomes);
            }
        }
        List<Append.Result> results =
                batches.isEmpty() ? List.of() : admin.session().write(new Append(batches));
        for (int i = 0; i < results.size(); i++) {
            report(valid.get(i), results.get(i), outcomes);
        }
    }

    private static void report(Draft draft, Append.Result result, Produced[] outcomes) {
        if (result.refusal().isPresent()) {
            fail(draft, KafkaErrors.of(result.refusal().get()), outcomes);
            return;
        }
        for (int i = 0; i < draft.indexes.size(); i++) {
            long timestamp = result.appendMillis() == BatchHeader.NO_TIMESTAMP
                    ? draft.records.get(i).timestamp()
                    : result.appendMillis();
            outcomes[draft.indexes.get(i)] = new Produced(
                    draft.target.topic(), draft.target.partition(), result.baseOffset() + i, timestamp, ApiError.NONE);
        }
    }

    private static void fail(Draft draft, ApiError error, Produced[] outcomes) {
        Produced failed = Produced.failed(draft.target.topic(), draft.target.partition(), error);
        draft.indexes.forEach(index -> outcomes[index] = failed);
    }
}
