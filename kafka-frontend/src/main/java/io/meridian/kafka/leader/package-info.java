// SPDX-License-Identifier: Apache-2.0
/**
 * Hosts services on the leader of a database's main group, and calls them from any node.
 *
 * <p>Start reading at {@link io.meridian.kafka.leader.LeaderServices}.
 */
@NullMarked
package io.meridian.kafka.leader;

import org.jspecify.annotations.NullMarked;
