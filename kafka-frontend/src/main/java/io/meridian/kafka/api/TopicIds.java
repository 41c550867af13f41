// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.topic.model.Topic;
import org.apache.kafka.common.Uuid;

/** Converts between the ids of topics and Kafka's UUIDs. */
public final class TopicIds {
    private TopicIds() {}

    public static Uuid uuidOf(Topic.Id id) {
        return new Uuid(id.nonce(), id.number());
    }

    public static Topic.Id idOf(Uuid uuid) {
        return new Topic.Id(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }
}
