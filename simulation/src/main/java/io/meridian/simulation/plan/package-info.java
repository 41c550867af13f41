// SPDX-License-Identifier: Apache-2.0
/**
 * What a scenario does: a cluster's shape, and steps with triggers. Unlike a seed, a plan keeps its meaning when the
 * code changes.
 *
 * <p>Start reading at {@link io.meridian.simulation.plan.Plan}.
 */
@NullMarked
package io.meridian.simulation.plan;

import org.jspecify.annotations.NullMarked;
