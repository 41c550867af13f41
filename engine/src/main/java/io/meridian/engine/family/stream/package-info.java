// SPDX-License-Identifier: Apache-2.0
/**
 * Streams: the value with its groups of consumers, and the commands on them.
 *
 * <p>Start at {@code StreamValue}, which keeps entries in {@code StreamBlock}s, then read {@code ConsumerGroup}.
 */
@NullMarked
package io.meridian.engine.family.stream;

import org.jspecify.annotations.NullMarked;
