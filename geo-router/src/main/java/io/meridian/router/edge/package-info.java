// SPDX-License-Identifier: Apache-2.0
/**
 * The origin's side of {@code MERIDIAN EDGE}: cache links, and the sessions of pass-through connections.
 *
 * <p>Start with {@link io.meridian.router.edge.EdgeCommands}, then {@code CacheLink}.
 */
@NullMarked
package io.meridian.router.edge;

import org.jspecify.annotations.NullMarked;
