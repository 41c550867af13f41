// SPDX-License-Identifier: Apache-2.0
/**
 * Streams: the value type with its consumer groups, and the commands.
 *
 * <p>Start with {@code StreamValue}, which stores entries in {@code StreamBlock}s, then read {@code ConsumerGroup}.
 */
@NullMarked
package io.meridian.engine.family.stream;

import org.jspecify.annotations.NullMarked;
