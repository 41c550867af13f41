// SPDX-License-Identifier: Apache-2.0
/**
 * Geo commands. A geo set is a sorted set whose scores are geohashes, so nearby members are adjacent. Start with
 * {@code GeohashCell}.
 */
@NullMarked
package io.meridian.engine.family.geo;

import org.jspecify.annotations.NullMarked;
