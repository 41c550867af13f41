// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.admin.AdminOperations.ReadSettings;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.usage.TopicUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Topics on an engine with a manual clock. Segment files are kept in memory. */
public final class TestTopics {
    public final RedisCli redis;
    public TopicLimits limits = TopicLimits.DEFAULT;

    private final Map<Long, ByteWriter> files = new HashMap<>();

    public TestTopics() {
        this(new RedisCli());
    }

    public TestTopics(RedisCli redis) {
        this.redis = redis;
    }

    /** Runs an operation through the log's encoding; throws CommandException for an error. */
    public <R> R run(TopicOperation<R> operation) {
        Reply reply = redis.reply(TopicCommands.lineOf(operation, limits).bytesFrom(0));
        writeFiles();
        return TopicCommands.resultOf(operation, reply);
    }

    /** Stores what the last entry has appended. Call it after each command that was sent to {@link #redis}. */
    public void writeFiles() {
        for (SegmentAppend append : redis.state().effects().takeAppends()) {
            ByteWriter file = files.computeIfAbsent(append.before().id(), _ -> new ByteWriter(64));
            if (file.length() != append.before().length()) {
                throw new AssertionError("an append is not at the end of its file");
            }
            for (Bytes part : List.of(append.header().bytes(), append.records())) {
                file.raw(part.array(), part.offset(), part.length());
            }
        }
    }

    public TopicState state() {
        return TopicCommands.stateOf(redis.state().view(0, 0, redis.nowMillis(), 0), limits);
    }

    /** The usage of all days. */
    public TopicUsage.Report usage() {
        return redis.state()
                .view(0, 0, redis.nowMillis(), 0)
                .usageOf(0, 0, Long.MAX_VALUE)
                .topics();
    }

    public Topic create(String name, int partitions) {
        return run(new EnsureTopic(name, partitions));
    }

    /** A topic's current settings, which a change must name. */
    public ConfigOverrides settingsOf(String name) {
        return run(new ReadSettings(ReadTopics.named(List.of(name)))).getFirst().settings();
    }

    public PartitionLog log(String topic, int partition) {
        TopicState state = state();
        return state.log(state.topics().require(Topic.Ref.of(topic)), partition);
    }

    /** A batch whose records have these texts as their keys and their values. */
    public BatchBuilder batch(String... texts) {
        BatchBuilder batch = new BatchBuilder(redis.nowMillis());
        Stream.of(texts).map(Bytes::of).forEach(text -> batch.add(text, text, List.of()));
        return batch;
    }

    public Append.Result append(String topic, int partition, BatchBuilder batch) {
        return append("", topic, partition, batch);
    }

    public Append.Result append(String transactionalId, String topic, int partition, BatchBuilder batch) {
        Bytes bytes = batch.build();
        Append.Batch one = new Append.Batch(
                topic, partition, bytes, false, BatchHeader.of(bytes).maxTimestamp());
        return run(new Append(List.of(one), transactionalId)).getFirst();
    }

    public Bytes fileOf(Segment segment) {
        ByteWriter file = Objects.requireNonNull(files.get(segment.id()));
        return file.toBytes().slice(0, (int) segment.length());
    }

    /** The stored batches of a partition. */
    public List<Bytes> batches(String topic, int partition) {
        List<Bytes> batches = new ArrayList<>();
        log(topic, partition).segmentsFrom(0).map(this::fileOf).forEach(file -> {
            for (int at = 0; at < file.length(); at += batches.getLast().length()) {
                batches.add(file.slice(
                        at, at + BatchHeader.of(file.slice(at, file.length())).totalBytes()));
            }
        });
        return batches;
    }

    public static TopicError errorOf(Append.Result result) {
        return result.refusal().map(TopicError.Refusal::error).orElse(TopicError.NONE);
    }
}
