// SPDX-License-Identifier: Apache-2.0
/**
 * The edge's cache of replies, and the rules by which each consistency level may use it.
 *
 * <p>Start at {@link io.meridian.edge.cache.EdgeCache}. A hit runs on the caller's thread, in {@code LinkState}. A miss
 * moves to the event loop of its credential's link, in {@code Misses}. {@code LevelRules} decides for both.
 */
@NullMarked
package io.meridian.edge.cache;

import org.jspecify.annotations.NullMarked;
