// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.model.Topic;

/** A feature that builds on topics and keeps its own rows. Implementations are listed in {@code TopicOperations}. */
public interface TopicExtension {
    /** Removes what the feature knows of a topic. Work that is not bounded must be left to {@link #maintain}. */
    default void onDeleted(TopicState state, Topic topic) {}

    /** Removes what the feature knows of one partition of a deleted topic. It may be called more than once. */
    default void onPurged(TopicState state, Key partition) {}

    /** Follows a write that has found the database's disk quota nearly or completely used. */
    default void onShortOfDisk(TopicState state) {}

    /** Follows a rise of a partition's start offset, which may have passed an open transaction. */
    default void onTrimmed(TopicState state, PartitionLog log) {}

    /**
     * Examines a partition after its retention has been applied; see {@link MaintenanceSchedule}. A check cancels
     * all earlier calls of {@link PartitionLog#checkBy}, so repeat those that are still needed.
     */
    default void onChecked(TopicState state, PartitionLog log) {}

    /** Does a bounded amount of the work that is due, and calls {@link TopicState#maintainBy} for the rest. */
    default void maintain(TopicState state) {}

    /** Like {@link #maintain}, for deletions by age. These are suspended for a while after the clock has jumped. */
    default void expire(TopicState state) {}
}
