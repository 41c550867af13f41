// SPDX-License-Identifier: Apache-2.0
/**
 * Which group owns which keys of a database, including while keys move between groups.
 *
 * <p>Start reading at {@link io.meridian.engine.placement.Layout}.
 */
@NullMarked
package io.meridian.engine.placement;

import org.jspecify.annotations.NullMarked;
