// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.codec.RecordTypes;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.FindSegment;
import io.meridian.engine.topic.FindStoredBatches;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.engine.topic.ReadBounds;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.RecordDivergence;
import io.meridian.engine.topic.ReplayBatch;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.compaction.CompactionOperations;
import io.meridian.engine.topic.compaction.CompactionSchedule;
import io.meridian.engine.topic.group.CoordinatorOperations;
import io.meridian.engine.topic.group.GroupCleanup;
import io.meridian.engine.topic.group.ReadGroups;
import io.meridian.engine.topic.group.ReadOffsets;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.topic.instance.InstanceOperations;
import io.meridian.engine.topic.instance.RestExpiry;
import io.meridian.engine.topic.redis.FeedRetention;
import io.meridian.engine.topic.transaction.TransactionExtension;
import io.meridian.engine.topic.transaction.TransactionOperations;
import io.meridian.engine.topic.transaction.TransactionQueries;
import java.util.List;
import java.util.stream.Stream;

/** The operations on topics that this version knows, and the features that build on topics. */
public final class TopicOperations {
    static final List<TopicExtension> EXTENSIONS = List.of(
            ConfigOverrides.EXTENSION,
            new GroupCleanup(),
            new RestExpiry(),
            new TransactionExtension(),
            new CompactionSchedule(),
            new FeedRetention());

    static final RecordTypes TYPES = new RecordTypes(
            "topic operation",
            Stream.<List<Class<?>>>of(
                    // Producing and consuming.
                    List.of(
                            Append.class,
                            FindStoredBatches.class,
                            ReadPartitions.class,
                            ReadBounds.class,
                            FindSegment.class),

                    // Failovers and restores.
                    List.of(
                            RaiseEpoch.class,
                            RecordDivergence.class,
                            ReplayBatch.class,
                            LostTopicOperations.UnreplayableChange.class),

                    // Administration and retention.
                    List.of(ReadTopics.class, EnsureTopic.class, Maintain.class),
                    operationsIn(AdminOperations.class),

                    // Compaction.
                    operationsIn(CompactionOperations.class),

                    // Consumer groups.
                    List.of(ReadOffsets.class, ReadGroups.class),
                    operationsIn(CoordinatorOperations.class),

                    // The REST API.
                    List.of(AppendAll.class),
                    operationsIn(InstanceOperations.class),

                    // Producer ids and transactions.
                    operationsIn(TransactionOperations.class),
                    operationsIn(TransactionQueries.class)));

    private TopicOperations() {}

    /** The operations that are nested in a class. */
    static List<Class<?>> operationsIn(Class<?> outer) {
        return RecordTypes.nestedIn(outer, TopicOperation.class);
    }

    /** Throws CorruptBytesException for an unknown name or malformed content. */
    static TopicOperation<?> decode(String name, Bytes content) {
        return (TopicOperation<?>) TYPES.decode(name, content);
    }

    @SuppressWarnings("unchecked") // The codec is built from the operation's declared result.
    static <R> Codec<R> resultCodecOf(TopicOperation<R> operation) {
        return (Codec<R>) RecordTypes.resultCodecOf(operation);
    }
}
