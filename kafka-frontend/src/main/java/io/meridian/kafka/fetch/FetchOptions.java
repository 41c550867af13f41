// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

/**
 * What applies to all partitions of a fetch.
 *
 * @param waitMillis how long to wait for {@code bytesMin}
 * @param bytesMax the limit for all partitions together, which only the first batch may exceed
 * @param isCommittedOnly whether the isolation level is {@code read_committed}
 */
public record FetchOptions(long waitMillis, int bytesMin, int bytesMax, boolean isCommittedOnly) {}
