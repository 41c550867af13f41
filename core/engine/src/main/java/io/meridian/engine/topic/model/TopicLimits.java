// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

/**
 * A database's quotas for topics. Each write carries them, because the nodes' configurations may differ.
 *
 * @param partitions of all topics together
 * @param diskBytes the total length of the segments on one replica; 0 for no limit
 */
public record TopicLimits(int partitions, long diskBytes) {
    public static final TopicLimits DEFAULT = new TopicLimits(4_000, 0);
}
