// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.admin;

import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicError;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The operations that create, change, describe and delete topics. */
public final class AdminOperations {
    private AdminOperations() {}

    /** Creates a topic. A dry run only checks that it could, and returns nothing. */
    @Replay.As(Replay.REPLAYED)
    public record CreateTopic(
            String name, int partitions, TopicConfig config, ConfigOverrides settings, boolean isDryRun)
            implements TopicOperation.Write<Optional<Topic>> {
        @Override
        public Optional<Topic> run(TopicState state) {
            if (isDryRun) {
                state.topics().checkCreate(name, partitions);
                return Optional.empty();
            }
            Topic topic = state.topics().create(name, partitions, config);
            settings.save(state, topic);
            return Optional.of(topic);
        }
    }

    /** Raises a topic's number of partitions to a total. A dry run only checks that it could. */
    @Replay.As(Replay.REPLAYED)
    public record GrowTopic(String name, int partitions, boolean isDryRun) implements TopicOperation.Write<Topic> {
        @Override
        public Topic run(TopicState state) {
            Topic topic = state.topics().require(Topic.Ref.of(name));
            if (isDryRun) {
                state.topics().checkGrow(topic, partitions);
                return topic;
            }
            return state.topics().grow(topic, partitions);
        }
    }

    /**
     * Replaces a topic's settings if they are still the expected ones. Otherwise it returns the current ones.
     *
     * <p>It counts as a removal, because lowering a retention is how a full disk is relieved.
     */
    @Replay.As(Replay.REPLAYED)
    public record ConfigureTopic(String name, ConfigOverrides expected, ConfigOverrides settings, TopicConfig config)
            implements TopicOperation.Removal<Optional<ConfigOverrides>> {
        @Override
        public Optional<ConfigOverrides> run(TopicState state) {
            Topic topic = state.topics().require(Topic.Ref.of(name));
            ConfigOverrides current = ConfigOverrides.of(state, topic);
            if (!current.equals(expected)) {
                return Optional.of(current);
            }
            settings.save(state, state.topics().configure(topic, config));
            return Optional.empty();
        }
    }

    /** Deletes a topic, and returns what it was. */
    @Replay.As(Replay.MANUAL)
    public record DeleteTopic(Topic.Ref topic) implements TopicOperation.Removal<Topic> {
        @Override
        public Topic run(TopicState state) {
            Topic found = state.topics().require(topic);
            state.topics().delete(found);
            return found;
        }
    }

    /** Deletes a partition's records before an offset, and returns its start offset. */
    @Replay.As(Replay.MANUAL)
    public record DeleteRecords(String topic, int partition, long offset) implements TopicOperation.Removal<Long> {
        /** The offset that stands for the partition's end. */
        public static final long END = -1;

        @Override
        public Long run(TopicState state) {
            PartitionLog log = state.log(state.topics().require(Topic.Ref.of(topic)), partition);
            TopicConfig config = log.topic().config();
            if (config.compaction().isPresent() && !config.deletes()) {
                throw TopicError.POLICY_VIOLATION.because(
                        "cannot delete records of topic " + topic + ": its cleanup.policy does not include \"delete\"");
            }
            long end = log.partition().endOffset();
            if (offset < END || offset > end) {
                throw TopicError.OFFSET_OUT_OF_RANGE.because("the offset must be from 0 to " + end);
            }
            log.trimTo(offset == END ? end : offset);
            // The new oldest segment may expire earlier than the deleted one would have.
            log.checkBy(state.nowMillis());
            return log.partition().startOffset();
        }
    }

    /** Reads the settings of topics. */
    public record ReadSettings(ReadTopics topics) implements TopicOperation.Read<List<Configured>> {
        @Override
        public List<Configured> run(TopicState state) {
            return topics.run(state).topics().stream()
                    .map(topic -> new Configured(topic, ConfigOverrides.of(state, topic)))
                    .toList();
        }
    }

    /** A topic with its settings. */
    public record Configured(Topic topic, ConfigOverrides settings) {}

    /** Reads the offsets and sizes of all partitions of topics. */
    public record ReadOverviews(ReadTopics topics) implements TopicOperation.Read<List<Overview>> {
        @Override
        public List<Overview> run(TopicState state) {
            return topics.run(state).topics().stream()
                    .map(topic -> new Overview(
                            topic,
                            IntStream.range(0, topic.partitions())
                                    .mapToObj(index -> state.log(topic, index).partition())
                                    .toList()))
                    .toList();
        }
    }

    /** A topic with its partitions, in order. */
    public record Overview(Topic topic, List<Partition> partitions) {}
}
