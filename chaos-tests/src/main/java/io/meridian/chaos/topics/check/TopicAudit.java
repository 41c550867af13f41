// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import java.util.List;
import java.util.Set;

/**
 * The state that one MULTI saw after the clients had stopped, when it appended a sentinel record to each partition.
 * Whatever follows the sentinels is not checked, because requests with unknown outcomes may still arrive.
 *
 * @param sentinels their offsets, by partition
 * @param keys the values for which the bridge clients' keys existed
 */
public record TopicAudit(List<Long> sentinels, Set<String> keys) {}
