// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;
import java.util.Optional;

/** The offsets that open transactions will commit. The extension that keeps transactions implements it. */
public interface PendingOffsets {
    /** The producer that sends offsets to its transaction. */
    record Transaction(String id, long producerId, int producerEpoch) {}

    /** Adds an offset to a transaction, or throws a {@link TopicError}. */
    void add(
            TopicState state,
            Transaction transaction,
            String group,
            Topic topic,
            int partition,
            CommittedOffset offset);

    boolean contains(TopicState state, String group, Topic topic, int partition);

    static Optional<PendingOffsets> of(TopicState state) {
        return state.extensions().stream()
                .filter(PendingOffsets.class::isInstance)
                .map(PendingOffsets.class::cast)
                .findFirst();
    }
}
