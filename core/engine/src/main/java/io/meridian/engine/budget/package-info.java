// SPDX-License-Identifier: Apache-2.0
/**
 * The node's budget for the heap that requests and clients hold. Nothing that applies a log entry may use it, because
 * the result of an entry must not depend on a node's heap.
 *
 * <p>Start reading at {@link io.meridian.engine.budget.NodeBudget}.
 */
@NullMarked
package io.meridian.engine.budget;

import org.jspecify.annotations.NullMarked;
