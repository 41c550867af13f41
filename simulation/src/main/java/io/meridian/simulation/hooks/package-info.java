// SPDX-License-Identifier: Apache-2.0
/**
 * The calls that the patched JDK and the rewritten classes make into the simulator.
 *
 * <p>This package is copied into {@code java.base}, so it may use nothing else. Start reading at {@link
 * io.meridian.simulation.hooks.Hooks}.
 */
@NullMarked
package io.meridian.simulation.hooks;

import org.jspecify.annotations.NullMarked;
