// SPDX-License-Identifier: Apache-2.0
/**
 * Where managed databases live: choosing their groups, moving them when their placement changes, and removing the
 * groups that they leave empty (ADR 0080).
 *
 * <p>Start at {@link io.meridian.control.placement.Allocator} for a new database, and at
 * {@link io.meridian.control.placement.PlacementController} for the background work.
 */
@NullMarked
package io.meridian.control.placement;

import org.jspecify.annotations.NullMarked;
