// SPDX-License-Identifier: Apache-2.0
/**
 * Connects keys and topics: the records that Redis commands add, and the change feeds that apply writes.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.redis.AddRecord}.
 */
@NullMarked
package io.meridian.engine.topic.redis;

import org.jspecify.annotations.NullMarked;
