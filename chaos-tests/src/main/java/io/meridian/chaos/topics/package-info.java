// SPDX-License-Identifier: Apache-2.0

/**
 * Kafka's Java clients as a workload: producers, consumers and groups of one topic, in every region.
 *
 * <p>Start with {@link io.meridian.chaos.topics.TopicWorkload}.
 */
@NullMarked
package io.meridian.chaos.topics;

import org.jspecify.annotations.NullMarked;
