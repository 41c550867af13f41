// SPDX-License-Identifier: Apache-2.0
/**
 * The RedisJSON commands, which apply a {@code path} to a {@code document}.
 *
 * <p>Start with {@link io.meridian.engine.family.json.JsonReads} or {@link io.meridian.engine.family.json.JsonWrites}.
 */
@NullMarked
package io.meridian.engine.family.json;

import org.jspecify.annotations.NullMarked;
