// SPDX-License-Identifier: Apache-2.0
/**
 * Measures a node whose values exceed its heap.
 *
 * <p>Start reading at {@link io.meridian.bench.cold.ColdCommand}.
 */
@NullMarked
package io.meridian.bench.cold;

import org.jspecify.annotations.NullMarked;
