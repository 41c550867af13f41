// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicError;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds, creates and deletes the topics of a database. */
public final class Topics {
    private final TopicState state;
    private final Tables tables;

    Topics(TopicState state) {
        this.state = state;
        this.tables = state.tables();
    }

    public Optional<Topic> find(String name) {
        return tables.find(TopicTables.TOPICS, Key.of(name));
    }

    public Optional<Topic> find(long number) {
        return tables.find(TopicTables.NAMES, Key.of(number)).flatMap(this::find);
    }

    public Optional<Topic> find(Topic.Ref ref) {
        return ref.id().equals(Topic.Id.NONE)
                ? find(ref.name())
                : find(ref.id().number()).filter(topic -> topic.id().equals(ref.id()));
    }

    public Topic require(Topic.Ref ref) {
        return find(ref)
                .orElseThrow(() -> ref.id().equals(Topic.Id.NONE)
                        ? TopicError.UNKNOWN_TOPIC_OR_PARTITION.because("topic " + ref.name() + " does not exist")
                        : TopicError.UNKNOWN_TOPIC_ID.because("no topic has this id"));
    }

    /** All topics, by name. The quota of partitions bounds their number. */
    public Stream<Topic> all() {
        return tables.rows(TopicTables.TOPICS, Key.ROOT).map(Tables.Row::value);
    }

    public Topic create(String name, int partitions, TopicConfig config) {
        if (!Topic.isValidName(name)) {
            throw TopicError.INVALID_TOPIC_EXCEPTION.because(
                    "a topic's name has 1 to " + Topic.NAME_LENGTH_MAX + " letters, digits, '.', '_' and '-'");
        }
        if (find(name).isPresent()) {
            throw TopicError.TOPIC_ALREADY_EXISTS.because("topic " + name + " already exists");
        }
        if (partitions < 1) {
            throw TopicError.INVALID_PARTITIONS.because("a topic needs at least one partition");
        }
        admit(1, partitions);
        long number = state.nextNumber();
        Topic topic =
                new Topic(name, new Topic.Id(state.nonceOf(number), number), partitions, config, state.nowMillis());
        tables.put(TopicTables.NAMES, Key.of(number), name);
        return save(topic);
    }

    public Topic grow(Topic topic, int partitions) {
        if (partitions <= topic.partitions()) {
            throw TopicError.INVALID_PARTITIONS.because(
                    "topic " + topic.name() + " already has " + topic.partitions() + " partitions");
        }
        admit(0, partitions - topic.partitions());
        return save(topic.withPartitions(partitions));
    }

    public Topic configure(Topic topic, TopicConfig config) {
        state.maintainBy(state.nowMillis());
        return save(topic.withConfig(config));
    }

    /** Deletes a topic with its records. The rows of its producers are left to expire. */
    public void delete(Topic topic) {
        state.extensions().forEach(extension -> extension.onDeleted(state, topic));
        for (int partition = 0; partition < topic.partitions(); partition++) {
            state.log(topic, partition).delete();
        }
        tables.remove(TopicTables.TOPICS, Key.of(topic.name()));
        tables.remove(TopicTables.NAMES, Key.of(topic.number()));
        state.changeTotals(totals -> totals.plusTopics(-1, -topic.partitions()));
        state.notifyChange(topic);
    }

    private void admit(int topics, int partitions) {
        state.requireMemory();
        int existing = state.totals().partitions();
        if ((long) existing + partitions > state.limits().partitions()) {
            throw TopicError.POLICY_VIOLATION.because("the database may have "
                    + state.limits().partitions() + " partitions, and already has " + existing);
        }
        state.changeTotals(totals -> totals.plusTopics(topics, partitions));
    }

    private Topic save(Topic topic) {
        tables.put(TopicTables.TOPICS, Key.of(topic.name()), topic);
        return topic;
    }
}
