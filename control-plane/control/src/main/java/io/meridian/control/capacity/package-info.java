// SPDX-License-Identifier: Apache-2.0
/**
 * Measures nodes and databases, and spreads the load over the nodes (ADR 0101).
 *
 * <p>Start at {@link io.meridian.control.capacity.Rebalancer}, which surveys the cluster and starts steps.
 * {@code Planner} and {@code Balancer} choose them, without any I/O.
 */
@NullMarked
package io.meridian.control.capacity;

import org.jspecify.annotations.NullMarked;
