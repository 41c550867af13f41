// SPDX-License-Identifier: Apache-2.0
/**
 * Edge nodes in a chaos run: their origins, their faults, and the checks of their caches.
 *
 * <p>The usual workload and checks cover what their clients observe. Start with {@link io.meridian.chaos.edge.Edges}.
 */
@NullMarked
package io.meridian.chaos.edge;

import org.jspecify.annotations.NullMarked;
