// SPDX-License-Identifier: Apache-2.0
/**
 * The state machine of a database's topics: partitions, their segments, and idempotent producers. Its state is rows in
 * the hidden keyspace, and the records are in files (ADR 0087).
 *
 * <p>Start reading at {@link io.meridian.engine.topic.TopicState} and {@link io.meridian.engine.topic.Append}.
 */
@NullMarked
package io.meridian.engine.topic;

import org.jspecify.annotations.NullMarked;
