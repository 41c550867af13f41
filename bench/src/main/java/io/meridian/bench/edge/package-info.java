// SPDX-License-Identifier: Apache-2.0
/**
 * Measures an edge node beside a replica, both a round trip of 80 ms away from the home region.
 *
 * <p>Start reading at {@link io.meridian.bench.edge.EdgeCommand}.
 */
@NullMarked
package io.meridian.bench.edge;

import org.jspecify.annotations.NullMarked;
