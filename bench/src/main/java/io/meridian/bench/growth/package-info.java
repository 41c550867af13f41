// SPDX-License-Identifier: Apache-2.0
/**
 * Measures a region that grows from three nodes to nine.
 *
 * <p>Start reading at {@link io.meridian.bench.growth.GrowthCommand}.
 */
@NullMarked
package io.meridian.bench.growth;

import org.jspecify.annotations.NullMarked;
