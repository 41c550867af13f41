// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

/** A group's offset in one partition, as OffsetFetch returned it; -1 if it had none. */
public record CommittedOffset(
        Client client, String group, int partition, long offset, long callNanos, long returnNanos) {}
