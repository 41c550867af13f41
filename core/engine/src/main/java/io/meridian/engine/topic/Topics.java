// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicError;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds, creates and deletes the topics of a database. */
public final class Topics {
    /** A tool that reads one of these would wait forever on an ordinary topic. One that exists already stays usable. */
    private static final Set<String> INTERNAL_NAMES =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

    private final TopicState state;
    private final Tables tables;
    private final boolean hidesFeeds;

    Topics(TopicState state, boolean hidesFeeds) {
        this.hidesFeeds = hidesFeeds;
        this.state = state;
        this.tables = state.tables();
    }

    public Optional<Topic> find(String name) {
        return tables.find(TopicTables.TOPICS, Key.of(name)).filter(this::isVisible);
    }

    private boolean isVisible(Topic topic) {
        return !hidesFeeds
                || (tables.find(ChangeFeed.TABLE, Key.of(topic.name())).isEmpty()
                        && tables.find(ChangeFeed.ENDED, Key.of(topic.name())).isEmpty());
    }

    public Optional<Topic> find(long number) {
        return tables.find(TopicTables.NAMES, Key.of(number)).flatMap(this::find);
    }

    public Optional<Topic> find(Topic.Ref ref) {
        return ref.hasId() ? find(ref.id().number()).filter(topic -> topic.id().equals(ref.id())) : find(ref.name());
    }

    public Topic require(Topic.Ref ref) {
        return find(ref).orElseThrow(ref::unknown);
    }

    /** All topics, by name. The quota of partitions bounds their number. */
    public Stream<Topic> all() {
        return tables.rows(TopicTables.TOPICS, Key.ROOT).map(Tables.Row::value).filter(this::isVisible);
    }

    /** Throws whatever {@link #create} would. */
    public void checkCreate(String name, int partitions) {
        if (!Topic.isValidName(name)) {
            throw Topic.invalidName();
        }
        if (find(name).isPresent()) {
            throw TopicError.TOPIC_ALREADY_EXISTS.because("topic " + name + " already exists");
        }
        if (INTERNAL_NAMES.contains(name) && state.featureLevel() >= FeatureLevels.LEVEL_4) {
            throw TopicError.INVALID_TOPIC_EXCEPTION.because(
                    "the name " + name + " is reserved for an internal topic of Kafka, which Meridian does not have");
        }
        if (partitions < 1) {
            throw TopicError.INVALID_PARTITIONS.because("a topic needs at least one partition");
        }
        requireRoom(partitions);
    }

    public Topic create(String name, int partitions, TopicConfig config) {
        checkCreate(name, partitions);
        state.changeTotals(totals -> totals.plusTopics(1, partitions));
        long number = state.nextNumber();
        Topic topic =
                new Topic(name, new Topic.Id(state.nonceOf(number), number), partitions, config, state.nowMillis());
        tables.put(TopicTables.NAMES, Key.of(number), name);
        return save(topic);
    }

    /** Throws whatever {@link #grow} would. */
    public void checkGrow(Topic topic, int partitions) {
        if (partitions <= topic.partitions()) {
            throw TopicError.INVALID_PARTITIONS.because(
                    "topic " + topic.name() + " already has " + topic.partitions() + " partitions");
        }
        requireRoom(partitions - topic.partitions());
    }

    public Topic grow(Topic topic, int partitions) {
        checkGrow(topic, partitions);
        state.changeTotals(totals -> totals.plusTopics(0, partitions - topic.partitions()));
        return save(topic.withPartitions(partitions));
    }

    public Topic configure(Topic topic, TopicConfig config) {
        state.maintenanceSchedule().addAll(Key.of(topic.number()));
        return save(topic.withConfig(config));
    }

    /**
     * Deletes a topic, whose name and partitions are free at once. The maintenance then has each partition
     * {@linkplain #purge purged}, and the rows of its producers are left to expire.
     */
    public void delete(Topic topic) {
        state.extensions().forEach(extension -> extension.onDeleted(state, topic));
        tables.remove(TopicTables.TOPICS, Key.of(topic.name()));
        tables.remove(TopicTables.NAMES, Key.of(topic.number()));
        state.changeTotals(totals -> totals.plusTopics(-1, -topic.partitions()));
        state.maintenanceSchedule().addAll(Key.of(topic.number()));
        state.notifyChange(topic);
    }

    /** Deletes some segments of a partition of a deleted topic, and after the last one its row. */
    public void purge(Key partition) {
        state.extensions().forEach(extension -> extension.onPurged(state, partition));
        tables.rows(Segment.TABLE, partition)
                .limit(PartitionLog.DELETIONS_MAX)
                .forEach(row -> state.delete(row.key(), row.value()));
        if (tables.first(Segment.TABLE, partition).isPresent()) {
            state.maintenanceSchedule().resume(partition);
        } else {
            tables.remove(TopicTables.PARTITIONS, partition);
        }
    }

    private void requireRoom(int partitions) {
        state.requireMemory();
        int existing = state.totals().partitions();
        if ((long) existing + partitions > state.limits().partitions()) {
            throw TopicError.POLICY_VIOLATION.because("the database may have "
                    + state.limits().partitions() + " partitions, and already has " + existing);
        }
    }

    private Topic save(Topic topic) {
        tables.put(TopicTables.TOPICS, Key.of(topic.name()), topic);
        return topic;
    }
}
