// SPDX-License-Identifier: Apache-2.0
/**
 * The leader's side of consumer groups: one of Kafka's {@code GroupCoordinatorShard}s for each active database, with
 * the timers, threads and storage that Kafka's own runtime would give it.
 *
 * <p>Start reading at {@link io.meridian.kafka.group.shard.ShardLoop}.
 */
@NullMarked
package io.meridian.kafka.group.shard;

import org.jspecify.annotations.NullMarked;
