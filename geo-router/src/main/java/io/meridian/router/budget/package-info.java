// SPDX-License-Identifier: Apache-2.0
/**
 * Rate limiting, and each database's share of a node's memory and of a group's time.
 *
 * <p>Start at {@link io.meridian.router.budget.TimeBudgets}.
 */
@NullMarked
package io.meridian.router.budget;

import org.jspecify.annotations.NullMarked;
