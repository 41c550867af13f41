// SPDX-License-Identifier: Apache-2.0
/**
 * Runs many scenarios in worker JVMs, shrinks those that fail, and counts what they have covered.
 *
 * <p>Start reading at {@link io.meridian.simulation.campaign.Campaign}.
 */
@NullMarked
package io.meridian.simulation.campaign;

import org.jspecify.annotations.NullMarked;
