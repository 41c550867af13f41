// SPDX-License-Identifier: Apache-2.0
/**
 * Carries out the steps of a plan.
 *
 * <p>Start reading at {@link io.meridian.simulation.step.Steps}.
 */
@NullMarked
package io.meridian.simulation.step;

import org.jspecify.annotations.NullMarked;
