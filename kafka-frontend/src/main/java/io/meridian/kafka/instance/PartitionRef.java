// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.topic.model.Topic;

/** A partition of a topic whose name and id are both known. */
record PartitionRef(Topic.Ref topic, int partition) {
    PartitionOffset at(long offset) {
        return new PartitionOffset(topic, partition, offset);
    }
}
