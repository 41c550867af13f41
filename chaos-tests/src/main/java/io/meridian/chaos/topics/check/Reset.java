// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

/**
 * A consumer was told that its position does not exist.
 *
 * @param isTruncation whether it was also told where its history diverges from the partition's
 */
public record Reset(Client client, boolean isTruncation, String error, long nanos) {}
