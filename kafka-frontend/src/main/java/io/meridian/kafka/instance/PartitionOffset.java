// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.model.Topic;

/** An offset in a partition. If the reference has an id, a later topic of the same name is not meant. */
public record PartitionOffset(Topic.Ref topic, int partition, long offset) {
    /** Another offset in the same partition. */
    public PartitionOffset at(long other) {
        return new PartitionOffset(topic, partition, other);
    }

    PartitionRef ref() {
        return new PartitionRef(topic, partition);
    }
}
