// SPDX-License-Identifier: Apache-2.0
/**
 * Kafka's requests for consumer groups, on the node that receives them: it checks them and the client's rights, and
 * passes them to the database's shard on the leader.
 *
 * <p>Start reading at {@link io.meridian.kafka.group.GroupRequests}.
 */
@NullMarked
package io.meridian.kafka.group;

import org.jspecify.annotations.NullMarked;
