// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

/**
 * The counters of all topics of a database.
 *
 * @param epoch the leader epoch of all partitions. Elections do not change it: it rises only where offsets may be used
 *     again, after a failover or a restore. The stored one may be below the group's floor, which then applies
 * @param lastNumber the last number that a topic, a segment or a producer has got
 * @param producers the rows of idempotent producers, of which each has one per partition
 */
public record TopicTotals(
        int epoch, long lastNumber, int topics, int partitions, int producers, int segments, long diskBytes) {
    public static final TopicTotals NONE = new TopicTotals(0, 0, 0, 0, 0, 0, 0);

    public TopicTotals withEpochAtLeast(int lowest) {
        return lowest <= epoch
                ? this
                : new TopicTotals(lowest, lastNumber, topics, partitions, producers, segments, diskBytes);
    }

    public TopicTotals withNextNumber() {
        return new TopicTotals(epoch, lastNumber + 1, topics, partitions, producers, segments, diskBytes);
    }

    public TopicTotals plusTopics(int moreTopics, int morePartitions) {
        return new TopicTotals(
                epoch, lastNumber, topics + moreTopics, partitions + morePartitions, producers, segments, diskBytes);
    }

    public TopicTotals plusProducers(int more) {
        return new TopicTotals(epoch, lastNumber, topics, partitions, producers + more, segments, diskBytes);
    }

    public TopicTotals plusSegments(int more, long moreBytes) {
        return new TopicTotals(
                epoch, lastNumber, topics, partitions, producers, segments + more, diskBytes + moreBytes);
    }
}
