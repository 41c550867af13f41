// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import io.meridian.engine.topic.model.Topic;

/**
 * What the leader needs for one run on a partition; see {@link CompactionProgress} for the offsets.
 *
 * @param token fences the run's writes
 * @param pass where the run continues
 */
public record CompactionJob(
        long token, Topic topic, int partition, long cleanOffset, long expiredOffset, CompactionPass pass) {}
