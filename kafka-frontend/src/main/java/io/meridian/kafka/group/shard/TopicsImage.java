// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.topic.group.CoordinatorOperations.TopicsVersion;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.TopicIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;

/** A database's topics as the shard sees them. Immutable. */
final class TopicsImage implements CoordinatorMetadataImage {
    static final TopicsImage NONE = new TopicsImage(new TopicsVersion(0, 0), List.of());

    private final TopicsVersion version;
    private final Map<String, TopicMetadata> byName = new HashMap<>();
    private final Map<Uuid, TopicMetadata> byId = new HashMap<>();

    private record Entry(String name, Uuid id, int partitionCount) implements TopicMetadata {
        @Override
        public List<String> partitionRacks(int partition) {
            // The shard sorts it.
            return new ArrayList<>();
        }
    }

    private record Delta(
            Collection<Uuid> createdTopicIds,
            Collection<Uuid> changedTopicIds,
            Set<Uuid> deletedTopicIds,
            CoordinatorMetadataImage image)
            implements CoordinatorMetadataDelta {}

    TopicsImage(TopicsVersion version, List<Topic> topics) {
        this.version = version;
        for (Topic topic : topics) {
            Entry entry = new Entry(topic.name(), TopicIds.uuidOf(topic.id()), topic.partitions());
            byName.put(entry.name, entry);
            byId.put(entry.id, entry);
        }
    }

    boolean hasVersion(TopicsVersion other) {
        return version.equals(other);
    }

    /** Uuid.ZERO_UUID for an unknown topic. */
    Uuid idOf(String name) {
        return topicMetadata(name).map(TopicMetadata::id).orElse(Uuid.ZERO_UUID);
    }

    CoordinatorMetadataDelta changesSince(TopicsImage old) {
        return new Delta(
                byId.keySet().stream().filter(id -> !old.byId.containsKey(id)).toList(),
                byId.keySet().stream()
                        .filter(id -> !topicMetadata(id).equals(old.topicMetadata(id)))
                        .toList(),
                old.byId.keySet().stream().filter(id -> !byId.containsKey(id)).collect(Collectors.toSet()),
                old);
    }

    @Override
    public Set<Uuid> topicIds() {
        return Collections.unmodifiableSet(byId.keySet());
    }

    @Override
    public Set<String> topicNames() {
        return Collections.unmodifiableSet(byName.keySet());
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(Uuid id) {
        return Optional.ofNullable(byId.get(id));
    }

    @Override
    public CoordinatorMetadataDelta emptyDelta() {
        return changesSince(this);
    }

    /** Rises with each change, also across shards: resolved regular expressions are stored with it. */
    @Override
    public long version() {
        return (version.deletedTopics() << Integer.SIZE) + version.partitions();
    }

    @Override
    public boolean isEmpty() {
        return byName.isEmpty();
    }
}
