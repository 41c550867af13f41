// SPDX-License-Identifier: Apache-2.0
/**
 * Runs plans inside a JVM that has the simulator's hooks.
 *
 * <p>Start reading at {@link io.meridian.simulation.scenario.Scenario}.
 */
@NullMarked
package io.meridian.simulation.scenario;

import org.jspecify.annotations.NullMarked;
