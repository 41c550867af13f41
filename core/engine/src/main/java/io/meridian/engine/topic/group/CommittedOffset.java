// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

/**
 * A group's position in a partition.
 *
 * @param offset of the next record to read
 * @param leaderEpoch of the last record that was read, or -1
 */
public record CommittedOffset(long offset, int leaderEpoch, String metadata) {}
