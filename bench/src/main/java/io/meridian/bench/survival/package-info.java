// SPDX-License-Identifier: Apache-2.0
/**
 * Measures what surviving a region costs and gives, on the simulated WAN of {@link io.meridian.bench.geo}. Start
 * reading at {@link io.meridian.bench.survival.SurvivalCommand}.
 */
@NullMarked
package io.meridian.bench.survival;

import org.jspecify.annotations.NullMarked;
