// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

/**
 * One record that a {@code read_committed} consumer received.
 *
 * @param from the offset from which the consumer was to continue; that of the record, if it is the first since a member
 *     was assigned the partition
 * @param epoch the leader epoch in which the record was appended
 */
public record Read(Client client, int partition, long from, long offset, int epoch, String value, long nanos) {}
