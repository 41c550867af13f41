// SPDX-License-Identifier: Apache-2.0
/**
 * Which edge nodes may use this node, and which have done so lately. Start at {@link
 * io.meridian.router.edge.registry.Edges}.
 */
@NullMarked
package io.meridian.router.edge.registry;

import org.jspecify.annotations.NullMarked;
