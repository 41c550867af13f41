// SPDX-License-Identifier: Apache-2.0
/**
 * What all parts of an edge node share: its settings, its counters, and the contract of a frontend.
 *
 * <p>Start at {@link io.meridian.edge.common.EdgeSettings}.
 */
@NullMarked
package io.meridian.edge.common;

import org.jspecify.annotations.NullMarked;
