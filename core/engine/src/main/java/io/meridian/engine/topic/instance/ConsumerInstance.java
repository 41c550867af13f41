// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.instance;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.model.Topic;
import java.util.List;

/**
 * A consumer of the REST API, as its leader has last saved it. The next leader continues from here.
 *
 * @param topics those that it subscribes to
 */
public record ConsumerInstance(Name name, Settings settings, List<String> topics, List<Assigned> assigned) {
    /** A consumer group, and the id of a static member of it. */
    public record Name(String group, String instance) {
        Key key() {
            return Key.of(group).then(instance);
        }
    }

    /** What the request that created the instance asked for. */
    public record Settings(boolean isAutoCommit, int autoCommitMillis, OffsetReset offsetReset, int sessionMillis) {}

    /** Kafka's {@code auto.offset.reset}. */
    public enum OffsetReset {
        LATEST,
        EARLIEST,
        NONE
    }

    /** The instance's partitions of a topic, whose reference has both the name and the id. */
    public record Assigned(Topic.Ref topic, List<Position> positions) {}

    /**
     * Where the instance stands in a partition.
     *
     * @param offset of the next record to return, or {@link #UNKNOWN}
     * @param isUncommitted whether records before the offset have been returned since the last commit
     */
    public record Position(int partition, long offset, boolean isUncommitted) {
        public static final long UNKNOWN = -1;
    }

    /** A row. */
    record Stored(ConsumerInstance instance, long savedMillis) {}

    int partitions() {
        return assigned.stream().mapToInt(topic -> topic.positions.size()).sum();
    }
}
